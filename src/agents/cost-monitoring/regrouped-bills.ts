import { type CostItem, getMonthStart, sumByDay } from './days.js';

interface BillFile {
  readonly file: string;
  readonly items: readonly CostItem[];
}

/**
 * Warns about files that may contain the same bill broken down in different ways, such as by service and by region, or
 * by day and by month. Their costs would be counted twice.
 */
export const findRegroupedBills = (bills: readonly BillFile[]): string[] =>
  [...findEqualTotals(bills), ...findMonthsWithDays(bills)]
    .slice(0, 1)
    .map(
      ([one, other]) =>
        `${one} and ${other} may be the same bill, but both were counted: pass only one, or set \`overlap: add\` in budget.yaml if they are separate bills`,
    );

type FilePair = readonly [string, string];

/** Fewer distinct daily totals could match by chance. */
const MIN_EQUAL_TOTALS = 3;

function findEqualTotals(bills: readonly BillFile[]): FilePair[] {
  const firstSeen = new Map<string, BillFile>();
  for (const bill of bills) {
    const shared = new Map<BillFile, Set<string>>();
    const totals = sumByDay(bill.items);
    const matches = new Map<BillFile, number>();
    for (const [day, total] of totals) {
      const amount = total.toFixed(2);
      const other = firstSeen.get(`${day} ${amount}`) ?? bill;
      firstSeen.set(`${day} ${amount}`, other);
      if (other === bill) continue;
      shared.set(other, (shared.get(other) ?? new Set<string>()).add(amount));
      matches.set(other, (matches.get(other) ?? 0) + 1);
    }
    for (const [other, amounts] of shared) {
      const days = [...sumByDay(other.items).keys()].filter((day) => totals.has(day)).length;
      const areEqual = amounts.size >= MIN_EQUAL_TOTALS && (matches.get(other) ?? 0) > days / 2;
      if (areEqual && !shareAnItem(bill, other)) return [[other.file, bill.file]];
    }
  }
  return [];
}

function shareAnItem(a: BillFile, b: BillFile): boolean {
  const getKey = ({ account, name }: CostItem) => `${account}\0${name}`;
  const keys = new Set(a.items.map(getKey));
  return b.items.some((item) => keys.has(getKey(item)));
}

function findMonthsWithDays(bills: readonly BillFile[]): FilePair[] {
  const listMonths = ({ name, costs }: CostItem) => [...costs.keys()].map((day) => `${getMonthStart(day)} ${name}`);
  const monthly = new Map(
    bills
      .filter(({ items }) => items.every(({ isMonthly }) => isMonthly))
      .flatMap(({ file, items }) => items.flatMap(listMonths).map((key) => [key, file] as const)),
  );
  if (monthly.size === 0) return [];
  return bills.flatMap(({ file, items }): FilePair[] => {
    const keys = items.filter(({ isMonthly }) => !isMonthly).flatMap(listMonths);
    const other = monthly.get(keys.find((key) => monthly.has(key)) ?? '');
    return other === undefined ? [] : [[other, file]];
  });
}
