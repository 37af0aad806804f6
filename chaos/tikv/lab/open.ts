import { delimiter, join, resolve } from 'node:path';
import { connectLab, getLabPaths } from '../../../lab/labd/client.js';
import { createStoreClient } from '../../../lab/store/client.js';
import { regionKey } from '../../../lab/store/layout.js';
import { notAvailable } from '../../../src/domain/diagnosis/evidence.js';
import { createLocalHost } from '../../../src/host/local.js';
import { extendService } from '../../../src/subject/definition.js';
import type { NodeDescription } from '../../../src/subject/members.js';
import type { OpenDeps, OpenSubject } from '../../../src/subject/type.js';
import { observeLabHost } from '../../../subjects/shared/processes/observe-lab.js';
import {
  buildEndpointMap,
  findNodeByAddress,
  findStatusAddress,
  type TikvInventory,
} from '../../../subjects/tikv/inventory.js';
import { TIKV } from '../../../subjects/tikv/lab.js';
import { createTikvObserver } from '../../../subjects/tikv/observe/observer.js';
import { startServiceProbe } from '../../../subjects/tikv/observe/probe.js';
import { PROFILES } from '../../../subjects/tikv/profiles.js';
import { listClusterNodes } from '../../../subjects/tikv/state/nodes.js';
import type { TikvState } from '../../../subjects/tikv/state.js';
import { getLabControl } from '../../lab-control.js';

/** Number of regions in the lab's initial layout. Medic's test requests use one key in each region. */
const REGION_COUNT = 24;
const PROBE_ATTEMPT_MS = 500;
const NO_TIDB = { status: null, body: '', node: null, ...notAvailable('the lab has no TiDB servers') };

/** Connects Medic to a simulated TiKV cluster and starts sending probe requests to the cluster. */
export function openLab(
  dir: string,
  { profile: name, now, isOnDemand }: Pick<OpenDeps, 'profile' | 'now' | 'isOnDemand'>,
): OpenSubject<TikvState> {
  const profile = PROFILES[name];
  const lab = connectLab(dir);
  const { pd, stores, host } = lab.topology();
  const inventory: TikvInventory = { subject: 'tikv', pd, stores };
  const local = createLocalHost({ name: host, path: [join(dir, 'bin'), '/usr/bin', '/bin'].join(delimiter) });
  const client = createStoreClient({
    pd: pd.map((member) => member.clientUrl),
    attemptMs: PROBE_ATTEMPT_MS,
    giveUpMs: profile.watch.sampleMs,
  });
  const probe = startServiceProbe({
    client,
    keys: Array.from({ length: REGION_COUNT }, (_, i) => regionKey(i, '-medic-probe')),
    roundMs: profile.watch.sampleMs,
    inFlight: REGION_COUNT,
    clock: now,
    getStoreName: (address) => stores.find((store) => store.address === address)?.name ?? null,
  });
  const nodes = () => lab.ps({ timeoutMs: profile.watch.sampleMs });
  const fetchProcessStatus = () => observeLabHost({ nodes, source: `${host} labd`, clock: now });
  const observer = createTikvObserver({
    inventory,
    profile,
    fetchProcessStatus,
    probe,
    clock: now,
    isColocated: true,
    isOnDemand,
  });
  return {
    subject: extendService(TIKV, {
      name: 'lab',
      describeNodes: (state) => describeLabNodes(state, { dir: resolve(dir), host, inventory }),
    }),
    observer: {
      ...observer,
      http: async (call, signal) => (call.api === 'tidb' ? NO_TIDB : observer.http(call, signal)),
      close: async () => {
        await probe.close();
        client.close();
        await observer.close();
      },
    },
    hosts: new Map([[host, { ...local, control: getLabControl(dir) }]]),
    endpoints: () => buildEndpointMap(inventory),
    findNodeAt: (address) => findNodeByAddress(inventory, address),
  };
}

const describeLabNodes = (
  state: TikvState,
  { dir, host, inventory }: { readonly dir: string; readonly host: string; readonly inventory: TikvInventory },
): readonly NodeDescription[] =>
  listClusterNodes(state).map((node) => ({
    ...node,
    addresses: [...new Set([...node.addresses, findStatusAddress(inventory, node.name) ?? []].flat())],
    host,
    sudo: false,
    runner: { kind: 'lab', name: node.name, directory: dir },
    configFiles: [getLabPaths(dir).options(node.name)],
    logFiles: [getLabPaths(dir).log(node.name)],
  }));
