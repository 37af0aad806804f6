import type { SettingValue } from './setting-value.js';

/** The settings of one configuration section, with the requested change already applied. */
type Section = Readonly<Record<string, SettingValue>>;

/**
 * Returns PD's error message for an invalid section, or `null` if it is valid (PD: `ScheduleConfig.Validate` and
 * others).
 */
export function validateSection(section: string, values: Section): string | null {
  return SECTION_VALIDATORS[section]?.(values) ?? null;
}

/** PD's log levels. */
export const LOG_LEVELS: readonly string[] = ['debug', 'info', 'warn', 'warning', 'error', 'fatal'];

const SECTION_VALIDATORS: Readonly<Record<string, (values: Section) => string | null>> = {
  schedule: validateScheduleSection,
  replication: (values) =>
    values['max-replicas'] === 0 ? '[PD:placement:ErrRuleContent]invalid rule content, invalid count 0' : null,
  log: ({ level }) => (LOG_LEVELS.includes(String(level)) ? null : `log level ${level} is illegal`),
};

function validateScheduleSection(values: Section): string | null {
  const [low, high] = [Number(values['low-space-ratio']), Number(values['high-space-ratio'])];
  if (Number(values['tolerant-size-ratio']) < 0) return 'tolerant-size-ratio should be non-negative';
  if (low < 0 || low > 1) return 'low-space-ratio should between 0 and 1';
  if (high < 0 || high > 1) return 'high-space-ratio should between 0 and 1';
  return low <= high ? 'low-space-ratio should be larger than high-space-ratio' : null;
}
