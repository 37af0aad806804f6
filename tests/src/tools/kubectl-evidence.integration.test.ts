import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { findWorkloadInWords } from '../../../app/investigate/named-workload.js';
import type { AlertEstate } from '../../../src/domain/dispatch/resolve-alert.js';
import type { Violation } from '../../../src/domain/monitor/violation.js';
import { buildKubectlQuery, createKubernetes } from '../../../src/tools/kubernetes.js';
import { healthy } from '../../subjects/tikv/states.js';
import { serveHttp, type TestServer } from '../../support/http-server.js';
import { createQueryHelpers } from './query-helpers.js';

const LOG = [
  'ERROR the map is out of date',
  ...Array.from({ length: 30_000 }, (_, at) => `INFO route ${at} ${'.'.repeat(60)}`),
];
const inShop = (name: string, fields = {}) => ({ metadata: { name, namespace: 'shop', uid: 'an-id' }, ...fields });
const node = (name: string) => ({
  metadata: { name, labels: { 'kubernetes.io/hostname': name, disk: 'hdd' } },
  spec: { taints: [{ key: 'gpu', effect: 'NoSchedule' }] },
});
const SPEC = {
  dnsPolicy: 'ClusterFirst',
  containers: [{ name: 'app', readinessProbe: { timeoutSeconds: 1, successThreshold: 1 } }],
  volumes: [{ name: 'tiles', persistentVolumeClaim: { claimName: 'tiles' } }, { name: 'kube-api-access-x' }],
};
const OBJECTS: Readonly<Record<string, readonly { metadata: { name: string; namespace?: string } }[]>> = {
  namespaces: [{ metadata: { name: 'default' } }, { metadata: { name: 'shop' } }],
  pods: [inShop('maps', { spec: SPEC, status: { phase: 'Pending' } })],
  services: [inShop('maps', { spec: { selector: { app: 'mpas' } } })],
  persistentvolumeclaims: [inShop('tiles', { spec: { storageClassName: 'fats' }, status: { phase: 'Pending' } })],
  nodes: [node('one'), node('two')],
  storageclasses: [{ metadata: { name: 'fast' } }],
};
const EVENTS = {
  columnDefinitions: ['Last Seen', 'Type', 'Reason', 'Object', 'Source', 'Message', 'Count'].map((name) => ({ name })),
  rows: ['maps', 'maps-2'].map((pod) => ({
    cells: ['5s', 'Warning', 'BackOff', `pod/${pod}`, 'kubelet', `${pod} failed`, 2],
  })),
};

let server: TestServer;
let canListNamespaces = true;
beforeAll(async () => {
  const resources = Object.keys(OBJECTS).map((name) => ({
    name,
    kind: name.slice(0, -1),
    namespaced: !/^(n|st)/.test(name),
  }));
  server = await serveHttp(({ url = '', headers }, answer) => {
    const { pathname, searchParams: query } = new URL(url, server.origin);
    const [, namespace, resource = '', name] = /\/v1\/(?:namespaces\/(\w+)\/)?(\w+)(?:\/(\w+))?/.exec(pathname) ?? [];
    if (pathname.endsWith('/log')) return void answer.end(`${LOG.slice(-Number(query.get('tailLines'))).join('\n')}\n`);
    if (resource === 'namespaces' && !canListNamespaces) return void answer.writeHead(403).end();
    const items = (query.has('labelSelector') ? [] : (OBJECTS[resource] ?? [])).filter(
      ({ metadata }) => (namespace ?? metadata.namespace) === metadata.namespace,
    );
    const rows = items.map((object) => ({ object, cells: [object.metadata.name] }));
    const table = {
      kind: 'Table',
      ...(resource === 'events' ? EVENTS : { columnDefinitions: [{ name: 'Name' }], rows }),
    };
    answer.end(
      JSON.stringify(headers.accept?.includes('Table') ? table : name ? items[0] : { resources, groups: [], items }),
    );
  });
});
afterAll(() => server.close());

const getSettings = () => ({ namespace: 'default', operator: [], url: server.origin });
const kubectl = (command: string, secrets?: string[]) =>
  createKubernetes(getSettings(), {}).request(buildKubectlQuery(`-n shop ${command}`), undefined, secrets);

describe('a log of 2 MB', () => {
  it.each(['| grep -E "ERROR|FATAL"', '| head -1', '--limit-bytes=28', '--tail=31000 | head -n 1'])(
    'shows its first line with `%s`',
    async (rest) => expect(await kubectl(`logs maps ${rest}`)).toEqual({ status: 200, body: LOG[0], node: null }),
  );

  it('says that only its end was read', async () => {
    const lines = (await kubectl('logs maps')).body.split('\n');
    expect([lines.length, lines.at(-1)]).toEqual([201, expect.stringContaining('earlier lines are left out')]);
  });

  it('is read from the time given, and says what did not fit', async () => {
    const { body, failure } = await kubectl('logs maps --since-time=2026-01-01T00:00:00Z');
    expect(body).toMatch(/^ERROR.*route 29999.*are left out/s);
    expect(failure).toContain('are left out');
  });

  it.each([
    ['grep timeout', 404, expect.stringMatching(/^exit 1: \(no line matches/)],
    ['grep ERROR', 200, `HTTP 200: ${LOG[0]}`],
  ])('shows an HTTP status only if the server sent it, after `%s`', async (filter, exit, line) => {
    const { ask } = createQueryHelpers({ kubernetes: getSettings() });
    expect(await ask(buildKubectlQuery(`-n shop logs maps | ${filter}`))).toMatchObject({ exit, line });
  });

  it('has no match for a part of a known secret', async () => {
    expect(await kubectl('logs maps | grep "out of"', ['out of date'])).toMatchObject({
      status: 404,
      body: expect.stringMatching(/^\(no line matches, of 30,?001 lines read\)$/),
    });
  });
});

describe('a description', () => {
  it("of a pending pod has the nodes, its claim and the storage classes, and no default but a probe's timing", async () => {
    const { body } = await kubectl('describe pod maps');
    expect(body).toMatch(
      /timeoutSeconds: 1.*one.*two: taints gpu:NoSchedule;.*disk=hdd.*fats.*Storage classes:\nNAME\nfast/s,
    );
    expect(body).not.toMatch(/dnsPolicy|successThreshold|kube-api-access|an-id/);
  });

  it('of a Service that selects nothing has the pods that do exist', async () => {
    expect((await kubectl('describe service maps')).body).toMatch(/app: mpas.*Endpoints.*matches no pod.*\nmaps/s);
  });

  it('has one unpadded row for events that say the same', async () => {
    expect((await kubectl('describe pod maps')).body.split('Events:\n')[1]).toBe(
      'LAST SEEN  TYPE  REASON  OBJECT  COUNT  MESSAGE\n5s  Warning  BackOff  pod/maps,pod/maps-2  4  maps failed',
    );
  });
});

describe('a question', () => {
  const maps = { namespace: 'shop', name: 'maps' };

  it.each([
    ['why is maps in shop slow', true, { ...maps, kind: 'pod', pod: 'maps' }],
    ['why is maps in shop slow', false, { ...maps, kind: 'pod', pod: 'maps' }],
    ['why does the maps service not answer', true, { ...maps, kind: 'service' }],
    ['is anything wrong in namespace shop', true, { namespace: 'shop' }],
    ['why is it slow in general', false, undefined],
  ])('"%s" is placed (namespaces can be listed: %s)', async (text, canList, expected) => {
    canListNamespaces = canList;
    const { subjectContext } = createQueryHelpers({ kubernetes: getSettings() });
    const estate: AlertEstate = {
      services: new Map(),
      findHost: () => null,
      placeWorkload: () => ({ subject: 'k8s', target: null }),
      catchAll: 'other',
    };
    expect(await findWorkloadInWords(text.split(' '), estate, new Map([['k8s', subjectContext]]))).toEqual(expected);
  });

  it('starts with its own namespace, and not with the configured one', () => {
    const { subject } = createQueryHelpers({ kubernetes: getSettings() }).subjectContext;
    const asked: Violation = {
      invariant: 'alert:Complaint',
      fingerprint: '',
      target: null,
      severity: 'medium',
      message: '',
      since: '',
    };
    const list = (violation: Violation) => JSON.stringify(subject.initialQueries([violation], healthy()));
    expect(list({ ...asked, workload: maps })).toContain('/namespaces/shop/pods');
    expect(list({ ...asked, workload: maps })).not.toContain('default');
    expect(list(asked)).toContain('/namespaces/default/pods');
  });
});
