import { posix } from 'node:path';
import { parseJsonOrUndefined } from '../../domain/text/json.js';
import { toOneLine } from '../../domain/text/plain-text.js';
import type { InputFile } from '../input-file.js';
import { parsePrometheusSeries } from '../series/prometheus.js';
import { parseTable } from '../series/table.js';
import { describeUnknownFormat } from '../unknown-format.js';
import { type Bill, readBill, seriesToBill, unreadableBill } from './bill.js';
import { type CostSettings, readCostSettings, readOwnSpending } from './budget.js';
import { type MergedCosts, mergeBills } from './merge-bills.js';

const CURRENCY_CODES: ReadonlyMap<string, string> = new Map([
  ['$', 'USD'],
  ['€', 'EUR'],
  ['£', 'GBP'],
]);

export function readCosts(inputFiles: readonly InputFile[]): MergedCosts & { readonly budget?: number } {
  const files = inputFiles.map((file) => ({ ...file, settings: readCostSettings(file.text) }));
  const settings: CostSettings = Object.assign({}, ...files.flatMap((file) => file.settings ?? []));
  const bills = files.flatMap((file) => {
    if (file.settings && !('refusal' in file.settings)) return [];
    const bill = file.settings ? unreadableBill(file.settings.refusal) : parseBill(file, settings);
    const areFinite = bill.items.every(({ costs }) => [...costs.values()].every(Number.isFinite));
    const hasCosts = bill.gaps.length > 0 || bill.items.some(({ costs }) => costs.size > 0);
    return {
      file: file.name,
      ...(areFinite && hasCosts ? bill : unreadableBill(hasCosts ? 'a cost is infinite' : 'the file has no costs')),
    };
  });
  const merged = mergeBills(
    bills.filter(({ items }) => items.length > 0),
    settings.overlap,
  );
  const currencies = new Set(
    bills.flatMap((bill) => bill.currencies).map((one) => CURRENCY_CODES.get(one) ?? one.toUpperCase()),
  );
  const collect = (key: 'gaps' | 'notes') => [
    ...bills.flatMap((bill) => bill[key].map((line) => `${bill.file}: ${line}`)),
    ...merged[key],
  ];
  return {
    ...merged,
    budget: settings.month ?? bills.find((bill) => bill.ceiling !== undefined)?.ceiling,
    gaps: [
      ...collect('gaps'),
      ...listMissingColumns(
        settings,
        files.filter((file) => !file.settings),
      ),
      ...(currencies.size > 1
        ? [`the costs are in several currencies, which are not converted: ${toOneLine([...currencies].join(', '), 60)}`]
        : []),
    ],
    notes: collect('notes'),
  };
}

const HEADER_CHARS = 65_536;

/** A column that is missing from only some files is not reported. */
function listMissingColumns({ columns = {} }: CostSettings, bills: readonly InputFile[]): string[] {
  return Object.entries(columns)
    .flatMap(([role, names]) => [names].flat().map((name) => [role, name] as const))
    .filter(
      ([, name]) => !bills.some(({ text }) => text.slice(0, HEADER_CHARS).toLowerCase().includes(name.toLowerCase())),
    )
    .map(([role, name]) => `no file has the column \`${toOneLine(name, 60)}\`, which is set as \`columns.${role}\``);
}

function parseBill({ name, text }: InputFile, settings: CostSettings): Bill {
  const json = parseJsonOrUndefined(text);
  const own = readOwnSpending(json);
  if (own?.item.costs.size === 0)
    return unreadableBill("Medic's budget shows no spending on model calls yet, so there are no costs to analyze");
  if (own) return { items: [own.item], ceiling: own.ceiling, currencies: ['USD'], gaps: [], notes: [] };
  const series = parsePrometheusSeries(json, { fallback: posix.parse(name).name });
  if (series) return seriesToBill(series);
  const table = json === undefined ? parseTable(text) : null;
  if (table) return readBill(table, settings);
  return unreadableBill(
    describeUnknownFormat(text, 'a table with a column of dates, a budget or a Prometheus range query result'),
  );
}
