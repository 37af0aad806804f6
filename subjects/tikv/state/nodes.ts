import { getValueOrNull } from '../../../src/domain/monitor/reading.js';
import { getAddressParameters } from '../../../src/subject/address.js';
import type { SubjectNode } from '../../../src/subject/members.js';
import type { Store, TikvState } from '../state.js';
import { isTiFlashStore } from './engine.js';

/** Lists the stores and the PD members. Stores that were removed are left out. */
export function listTikvNodes({ health, units = [] }: TikvState): readonly SubjectNode[] {
  const unitsByNode = new Map(units.map((unit) => [unit.node, unit]));
  const toNode = (name: string, role: string, address?: string, id?: string): SubjectNode => {
    const unit = unitsByNode.get(name);
    const parameters: Record<string, string> = address === undefined ? {} : getAddressParameters(address);
    if (unit) Object.assign(parameters, { host: unit.host, unit: unit.name });
    if (id !== undefined) parameters.id = id;
    return { name, role, parameters };
  };
  return [
    ...health.stores.filter(isInService).map((store) => {
      const record = getValueOrNull(store.pd);
      return toNode(store.name, isTiFlashStore(store) ? 'tiflash' : 'store', record?.address, record?.id);
    }),
    ...health.pd.map(({ name, clientUrl }) => toNode(name, 'pd', new URL(clientUrl).host)),
  ];
}

const isInService = ({ pd }: Store): boolean => !pd.known || (pd.value !== null && pd.value.state !== 'Tombstone');
