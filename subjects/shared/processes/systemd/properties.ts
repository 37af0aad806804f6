import { type Instant, instant } from '../../../../src/domain/ids.js';

/** What `systemctl show` prints for one unit. */
export type Properties = ReadonlyMap<string, string>;

/** The unit property that holds the time at which systemd last began to start the unit. */
export const START_ATTEMPT_PROPERTY = 'InactiveExitTimestamp';
/** The unit property that holds the time at which a start last succeeded. */
export const READY_PROPERTY = 'ActiveEnterTimestamp';

export const parseUnits = (output: string): readonly Properties[] =>
  output.split(/\n\n+/).map((block) => new Map([...block.matchAll(/^(\w+)=(.*)$/gm)].map(toPropertyEntry)));

export const getName = (unit: Properties): string => unit.get('Id')?.replace(/\.service$/, '') ?? '';

/** For an alias, such as Debian's `mysql`, `Id` has the real name. Only `Names` lists the one that was asked for. */
export const findUnit = (units: readonly Properties[], name: string): Properties | undefined =>
  units.find((unit) => getName(unit) === name) ??
  units.find((unit) => listNames(unit, 'Names').some((one) => one === name || one === `${name}.service`));

const toPropertyEntry = ([, name = '', value = '']: RegExpExecArray): [string, string] => [name, value.trim()];

export const listNames = (unit: Properties, key: string): readonly string[] => unit.get(key)?.split(' ') ?? [];

export function countStarts(properties: Properties): number | null {
  const restarts = properties.get('NRestarts');
  return restarts === undefined ? null : 1 + Number(restarts);
}

/** Parses `Thu 2026-12-17 13:00:00 UTC`. The property is empty or missing if the event never happened. */
export function parseTimestamp(properties: Properties, name: string): Instant | null {
  const [, day, time] = /(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d) UTC$/.exec(properties.get(name) ?? '') ?? [];
  return day && time ? instant(Date.parse(`${day}T${time}Z`)) : null;
}
