import type { Target } from '../../../src/domain/ids.js';
import { parseAddress } from '../../../src/subject/address.js';
import type { TikvState } from '../state.js';

/** Lists every node with the address that other nodes use for its host. */
export const listMembers = ({ vitals }: TikvState): readonly { readonly name: Target; readonly address: string }[] => [
  ...vitals.pd.map(({ name, clientUrl }) => ({ name, address: new URL(clientUrl).hostname })),
  ...vitals.stores.flatMap(({ name, pd }) =>
    pd.known && pd.value?.address !== undefined ? [{ name, address: parseAddress(pd.value.address).host }] : [],
  ),
];
