import type { Column, Table } from '../series/table.js';
import { type Refusal, TOTAL_LABEL } from '../series/table-values.js';
import type { CostSettings } from './budget.js';

export interface BillColumns {
  /** The provider's format, such as `AWS CUR`. Omitted for any other table. */
  readonly format?: string;
  readonly date: Column;
  /** Either one column of costs, or one for each service. */
  readonly costs: readonly Column[];
  readonly service?: Column;
  readonly end?: Column;
  readonly account?: Column;
  readonly currency?: Column;
  /** The column that contains the sum of the `costs` columns. */
  readonly total?: Column;
  /**
   * For a table with a column for each service, the columns whose meaning was guessed from their headers: those assumed
   * to be costs, and those assumed not to be.
   */
  readonly guessed?: Readonly<Record<'costs' | 'others', readonly Column[]>>;
}

/** Header names in order of preference, in lower case and without punctuation. */
type Names = readonly string[];

/** A table has this format if it has the date and cost columns, and at least one header in `marks`. */
interface Format extends Readonly<Record<'date' | 'cost' | 'service' | 'marks', Names>> {
  readonly name: string;
  readonly end?: Names;
}

const FORMATS: readonly Format[] = [
  {
    name: 'FOCUS',
    marks: ['chargeperiodstart'],
    date: ['chargeperiodstart'],
    end: ['chargeperiodend'],
    cost: ['billedcost', 'effectivecost'],
    service: ['servicename', 'servicecategory'],
  },
  {
    name: 'AWS CUR',
    marks: ['lineitemusagestartdate', 'unblendedcost'],
    date: ['lineitemusagestartdate', 'usagestartdate'],
    end: ['lineitemusageenddate', 'usageenddate'],
    cost: ['lineitemunblendedcost', 'unblendedcost', 'lineitemnetunblendedcost', 'lineitemblendedcost'],
    service: ['lineitemproductcode', 'productproductname', 'productservicecode', 'productname'],
  },
  {
    name: 'Google Cloud',
    marks: ['servicedescription', 'skudescription', 'usagestarttime'],
    date: ['usagestarttime', 'usagestartdate', 'date', 'month'],
    end: ['usageendtime', 'usageenddate'],
    cost: ['subtotal', 'cost', 'unroundedcost'],
    service: ['servicedescription', 'skudescription', 'projectname'],
  },
  {
    name: 'Azure',
    marks: ['metercategory', 'costinbillingcurrency', 'pretaxcost', 'costusd', 'consumedservice'],
    date: ['date', 'usagedate', 'usagedatetime', 'billingmonth'],
    cost: ['costinbillingcurrency', 'pretaxcost', 'cost', 'costinusd', 'costusd'],
    service: ['metercategory', 'servicename', 'consumedservice', 'resourcegroupname', 'resourcegroup'],
  },
];

const ACCOUNT: Names = [
  'subaccountid',
  'lineitemusageaccountid',
  'subscriptionid',
  'subscriptionguid',
  'subscriptionname',
  'projectid',
  'accountid',
  'account',
];
const CURRENCY: Names = ['billingcurrency', 'billingcurrencycode', 'lineitemcurrencycode', 'currency', 'currencycode'];

const COST_WORD = /cost|amount|charge|spend|spent|kosten|betrag|coût|montant|importe|custo\b|bedrag/i;
/** Matches the headers of numeric columns that do not contain costs. */
const NOT_A_COST =
  /\b(?:quantity|qty|menge|anzahl|units?|hours|count|requests|rate|ids?|number|year|budget|forecast|cumulative|accumulated|percent|change)\b|%|usage amount|cost cent|kostenstelle|\b(?:to date|[my]td|running total)\b|^(?:day|weekday|week|month|quarter|account|subscription|project|index|row|#|unnamed: 0)$/i;
/** Header words that say how a cost is measured, rather than which service it is for. */
const MEASURE_WORD =
  /\b(?:(?:before|after|with|without|incl|excl|pre|post)\w*\W*(?:tax|vat|discount|credit)\w*|cost[seo]?|coût|custo|montant|importe|bedrag|ht|ttc|amount|charges?|spend|spent|price|value|kosten|betrag|(?:un)?blended|amorti[sz]ed|net|gross|netto|brutto|list|effective|billed|actual|daily|unrounded|in|usd|eur|gbp|jpy|chf|cad|aud|inr)\b/gi;
/** Matches a cloud provider's product name, such as `Amazon Forecast`. Any word may follow the provider's name. */
const PRODUCT_NAME = /^(?:Amazon|AWS|Azure|Cloud|Google) (?!ID$)[A-Z]\w+$/;
const SERVICE_HEADS = [/service|dienst/i, /product|category/i, /project|team|resource|account|name|sku/i];

/** If several columns could be the date or the cost, the refusal tells the user how to select one. */
export function chooseBillColumns(table: Table, chosen: CostSettings['columns'] = {}): BillColumns | Refusal {
  const find = (names: Names = []) =>
    names.flatMap((name) => table.columns.find(({ head }) => listSpellings(head).includes(name)) ?? [])[0];
  const findChosen = (name?: string) => table.columns.find(({ head }) => head.toLowerCase() === name?.toLowerCase());
  const [date, service] = [chosen.date, chosen.service].map(findChosen);
  const chosenCosts = [chosen.cost ?? []].flat().flatMap((name) => findChosen(name) ?? []);
  const common = { account: find(ACCOUNT), currency: find(CURRENCY) };
  const format = FORMATS.find((one) => find(one.marks) && find(one.date) && find(one.cost));
  const dates = date ? [date] : format ? [find(format.date) as Column] : listDateCandidates(table);
  if (dates.length !== 1 || !dates[0]) return ask('date', dates);
  if (format)
    return {
      ...common,
      format: format.name,
      date: dates[0],
      end: find(format.end),
      costs: [chosenCosts[0] ?? (find(format.cost) as Column)],
      service: service ?? find(format.service),
    };
  if (chosenCosts.length > 1) return { ...common, date: dates[0], costs: chosenCosts };
  const label = service ?? findServiceColumn(table, dates[0], common.currency);
  const costs = chosenCosts.length > 0 ? { costs: chosenCosts } : chooseCostColumns(table, label !== undefined);
  return 'refusal' in costs ? costs : { ...common, ...costs, date: dates[0], service: label };
}

/**
 * Returns two normalised names to match a column header by: the text outside parentheses, and the word inside them.
 * Translated Azure exports put the English name inside, while Google exports put the name outside.
 */
const listSpellings = (head: string): readonly string[] =>
  [head.replace(/\(.*\)/, ''), /\((\w+)\)$/.exec(head)?.[1] ?? ''].map((name) =>
    name.toLowerCase().replaceAll(/[^a-z]/g, ''),
  );

const toWords = ({ head }: Column): string => head.replaceAll(/([a-z])([A-Z])/g, '$1 $2').replaceAll(/[_/.]/g, ' ');

const ask = (role: string, candidates: readonly Column[]): Refusal => ({
  refusal: `cannot tell which column is the ${role}${candidates.length > 0 ? ` (${candidates.map(({ head }) => `\`${head}\``).join(' or ')})` : ''}: name it in budget.yaml, as \`columns: { ${role}: NAME }\``,
});

function listDateCandidates({ columns }: Table): readonly Column[] {
  const dates = columns.filter(({ type }) => type === 'date');
  const likely = dates.filter(
    (column) => !/\b(?:end|to|until|bill|billing|invoice|export|due|month)\b/i.test(toWords(column)),
  );
  return likely.length > 0 ? likely : dates;
}

/** Finds the column that names each row's service. A table with only one row per date rarely has such a column. */
function findServiceColumn({ columns, rows }: Table, date: Column, currency?: Column): Column | undefined {
  const countDistinct = ({ index }: Column) => new Set(rows.map((row) => row[index])).size;
  const texts = columns.filter((column) => column.type === 'text' && column !== currency);
  if (texts.length === 0) return undefined;
  if (countDistinct(date) === rows.length) return texts.find(({ head }) => /^service(?: ?name)?$/i.test(head));
  const varying = texts.filter((column) => countDistinct(column) > 1);
  return [
    ...SERVICE_HEADS.flatMap((pattern) => varying.filter(({ head }) => pattern.test(head))),
    ...varying,
    ...texts,
  ][0];
}

function chooseCostColumns(
  table: Table,
  hasServiceColumn: boolean,
): Pick<BillColumns, 'costs' | 'total' | 'guessed'> | Refusal {
  // pandas and R write the row numbers first, without a header.
  const hasRowNumbers = table.columns[0]?.head === 'column 1' && table.columns[1]?.head !== 'column 2';
  const numbers = table.columns.slice(hasRowNumbers ? 1 : 0).filter(({ type }) => type === 'number');
  const hasQuantity = numbers.some(({ head }) => /quantity|qty|menge|usage|hours|units/i.test(head));
  // A column always contains costs if its header is a product name or ends in a currency symbol, as in AWS Cost
  // Explorer. The other words in the header do not matter.
  const isCertain = ({ head }: Column) => /\(\p{Sc}\)$/u.test(head) || PRODUCT_NAME.test(head);
  const amounts = numbers.filter(
    (column) =>
      isCertain(column) || !(NOT_A_COST.test(toWords(column)) || (hasQuantity && /price|preis/i.test(column.head))),
  );
  const totals = amounts.filter((column) => TOTAL_LABEL.test(toWords(column)));
  const parts = amounts.filter((column) => !totals.includes(column));
  const measures = parts.filter(
    (column) => !/[\p{L}\d]/u.test(toWords(column).replaceAll(MEASURE_WORD, '')) && /\p{L}/u.test(column.head),
  );
  const pickOne = (candidates: readonly Column[]) => {
    const named = candidates.filter(({ head }) => COST_WORD.test(head));
    const costs = named.length > 0 && totals.length === 0 ? named : candidates;
    return costs.length === 1 ? { costs } : ask('cost', costs.length > 0 ? costs : numbers);
  };
  if (hasServiceColumn || parts.length === 0) return pickOne(amounts);
  if (measures.length > 0) return pickOne([...measures, ...totals]);
  // If the table has a total column, it can be used later to check that the right cost columns were chosen.
  if (totals.length === 1) return { costs: parts, total: totals[0] };
  const mayNameService = (column: Column) =>
    /\p{L}/u.test(toWords(column).replaceAll(new RegExp(NOT_A_COST, 'gi'), '').replaceAll(MEASURE_WORD, ''));
  const others = numbers.filter((column) => !amounts.includes(column) && mayNameService(column));
  return { costs: parts, guessed: { costs: parts.filter((column) => !isCertain(column)), others } };
}
