/** Paths of the pressure files, for hosts with only cgroup v2 and for hybrid hosts that also have v1. */
const PRESSURE_FILES = ['/sys/fs/cgroup', '/sys/fs/cgroup/unified'].map(
  (tree) => `${tree}/system.slice/*.service/cpu.pressure`,
);

/** Command that reads how long each unit waits for CPU. Requires Linux 4.20 or later. */
export const CPU_PRESSURE_COMMAND = `grep -s some ${PRESSURE_FILES.join(' ')}`;

const PRESSURE_LINE = /\/([^/]+)\.service\/cpu\.pressure:some avg10=([\d.]+)/g;
/** Minimum CPU pressure worth reporting, in percent. Lower values are normal. */
const MIN_PRESSURE_PERCENT = 20;

/**
 * Returns the CPU pressure of units that waited a lot, as a percentage of the last 10 seconds. Returns `null` if the
 * host does not track it.
 */
export function parseCpuPressure(output: string): Readonly<Record<string, number>> | null {
  const units = [...output.matchAll(PRESSURE_LINE)].map(([, unit = '', share]) => [unit, Number(share)] as const);
  return units.length === 0 ? null : Object.fromEntries(units.filter(([, share]) => share >= MIN_PRESSURE_PERCENT));
}
