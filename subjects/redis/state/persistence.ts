import type { RedisState, Server } from '../state.js';
import { getLastInfo, listServersInSet } from './lookup.js';

export type DataAfterRestart = 'all' | 'older' | 'nothing' | 'unknown';

/** The AOF has everything but the last second. A snapshot has the data from when it was taken. */
export function getDataAfterRestart(server: Server): DataAfterRestart {
  const info = getLastInfo(server);
  if (!info) return 'unknown';
  const { isAofOn, isAofFailing } = info.persistence;
  if (isAofOn) return isAofFailing ? 'older' : 'all';
  const save = server.settings.known ? server.settings.value.save : undefined;
  if (save === undefined) return 'unknown';
  return save === '' ? 'nothing' : 'older';
}

const RESTART_DESCRIPTIONS: Readonly<Record<DataAfterRestart, string>> = {
  all: 'with its data',
  older: 'with older data',
  nothing: 'empty, because it has no persistence',
  unknown: 'possibly empty, because its persistence settings are unknown',
};

/** If a primary comes back empty or with old data, its replicas discard their own data and copy it. */
export function explainUnsafeStart(state: RedisState, server: Server): string | null {
  if (getLastInfo(server)?.role === 'replica' || getDataAfterRestart(server) === 'all') return null;
  const others = listServersInSet(state, server.set).filter(({ name }) => name !== server.name);
  if (others.some(({ info }) => info.known && info.value.role === 'primary')) return null;
  const holder = others.find((other) => (getLastInfo(other)?.keys ?? 1) > 0);
  if (!holder) return null;
  return `${server.name} would come back ${RESTART_DESCRIPTIONS[getDataAfterRestart(server)]}, and ${holder.name} would replicate from it and lose data: fail over first`;
}
