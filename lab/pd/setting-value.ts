/** A setting value as `/config` shows it. Booleans and durations are strings. */
export type SettingValue = string | number;

/** A temporary setting that expires automatically. */
export interface TtlSetting {
  readonly value: SettingValue;
  /** Expiry time in Unix nanoseconds, as a decimal string. */
  readonly untilNs: string;
}
