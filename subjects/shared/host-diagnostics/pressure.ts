/** Whether they are in the tree of version 2 alone, or beside one of version 1. */
const SLICES = ['/sys/fs/cgroup', '/sys/fs/cgroup/unified'].map(
  (tree) => `${tree}/system.slice/*.service/cpu.pressure`,
);

/** How long the units of a host wait for a processor, as Linux has counted it since 4.20. */
export const ASK_PRESSURE = `grep -s some ${SLICES.join(' ')}`;

const LINE = /\/([^/]+)\.service\/cpu\.pressure:some avg10=([\d.]+)/g;
/** Less is everyday business. */
const LEAST = 20;

/** In percent of the last ten seconds, of units that waited long; `null`: the host does not count it. */
export function pressureIn(output: string): Readonly<Record<string, number>> | null {
  const units = [...output.matchAll(LINE)].map(([, unit = '', share]) => [unit, Number(share)] as const);
  return units.length === 0 ? null : Object.fromEntries(units.filter(([, share]) => share >= LEAST));
}
