import { expect, it } from '@jest/globals';
import type { KubernetesClient } from '../../../src/kubernetes/client.js';
import { readReconciler } from '../../../src/kubernetes/reconciler.js';

const [OLD, NEW] = ['a'.repeat(40), 'b'.repeat(40)];
const [EARLIER, LATER] = ['2026-01-01T10:00:00.000Z', '2026-01-01T11:00:00.000Z'];
const WEB = { name: 'web', namespace: 'shop' };
const trackedBy = (application: string) => ({
  ...WEB,
  annotations: { 'argocd.argoproj.io/tracking-id': `${application}:apps/Deployment:shop/web` },
});
const appliedBy = (group: string) => ({
  labels: { [`${group}.toolkit.fluxcd.io/name`]: 'apps', [`${group}.toolkit.fluxcd.io/namespace`]: 'flux' },
});

/** Answers a path that ends like a key of `objects`. A number is a status. */
function serve(objects: Readonly<Record<string, object | number>>) {
  const paths: string[] = [];
  const client: KubernetesClient = {
    location: 'mock',
    async request({ path }) {
      paths.push(path);
      const found = Object.entries(objects).find(([end]) => path.endsWith(end))?.[1] ?? 404;
      return { status: typeof found === 'number' ? found : 200, body: JSON.stringify(found), node: null };
    },
  };
  return { client, paths };
}

const read = (objects: Parameters<typeof serve>[0], metadata: object) =>
  readReconciler(serve(objects).client, metadata, { now: () => 0 });

const buildApplication = (status: object = {}) => ({
  spec: { source: { repoURL: 'https://ci:hunter2@git.example/shop.git', path: 'web', targetRevision: 'main' } },
  status: {
    resources: [WEB],
    history: [{ id: 0, revision: OLD, deployedAt: EARLIER, initiatedBy: { username: 'ana' } }],
    ...status,
  },
});
const syncing = (revision: string, sync = {}) => ({
  operationState: { phase: 'Failed', startedAt: LATER, operation: { sync }, syncResult: { revision } },
});

it("reads an Application's source without its credentials, and a sync that has not succeeded", async () => {
  expect(await read({ 'argocd/applications/shop': buildApplication(syncing(NEW)) }, trackedBy('shop'))).toEqual({
    isSelfHealing: false,
    spec: { sources: [{ repoURL: 'https://git.example/shop.git', path: 'web', targetRevision: 'main' }] },
    tool: 'Argo CD',
    kind: 'Application',
    name: 'shop',
    source: { repositoryUrl: 'https://git.example/shop.git', path: 'web', branch: 'main', syncedRevision: NEW },
    syncs: [
      { revision: OLD, at: EARLIER, author: 'ana' },
      { revision: NEW, at: LATER, hasFailed: true },
    ],
  });
});

it.each([
  ['a self-heal', syncing(OLD)],
  ['a dry run', syncing(NEW, { dryRun: true })],
])('does not take %s for a sync', async (_, status) => {
  const found = await read({ 'applications/shop': buildApplication(status) }, trackedBy('shop'));
  expect(found?.syncs).toHaveLength(1);
});

it.each([
  ['team_shop', { 'team/applications/shop': buildApplication() }],
  ['shop', { 'metadata.name%3Dshop': { items: [buildApplication()] } }],
])('finds the Application %s outside the namespace argocd', async (name, objects) => {
  expect((await read(objects, trackedBy(name)))?.source?.syncedRevision).toBe(OLD);
});

it('gives no source for a copy of an object that the Application applied', async () => {
  const found = await read({ 'applications/shop': buildApplication() }, { ...trackedBy('shop'), name: 'copy' });
  expect(found).toEqual(expect.objectContaining({ syncs: [], unread: expect.any(String) }));
  expect(found?.source).toBeUndefined();
});

it('does not repeat a forbidden routine read within an hour', async () => {
  const { client, paths } = serve({ 'applications/shop': 403 });
  for (const minute of [0, 10, 59, 61]) {
    const found = await readReconciler(client, trackedBy('shop'), { now: () => minute * 60_000, maxAgeMs: 1 });
    expect(found?.unread).toContain('403');
  }
  expect(paths).toHaveLength(2);
});

it("reads a HelmRelease's history, and the source of the Kustomization that applies it", async () => {
  const objects = {
    'flux/helmreleases/apps': {
      metadata: appliedBy('kustomize'),
      status: {
        history: [
          { version: 2, chartVersion: '1.1.0', status: 'deployed', lastDeployed: LATER },
          { version: 1, chartVersion: '1.0.0', status: 'superseded', lastDeployed: EARLIER },
        ],
      },
    },
    'flux/kustomizations/apps': {
      spec: { path: './apps', sourceRef: { kind: 'GitRepository', name: 'fleet' } },
      status: {
        lastAppliedRevision: `main@sha1:${NEW}`,
        conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: LATER }],
      },
    },
    'flux/gitrepositories/fleet': { spec: { url: 'ssh://git@git.example/fleet', ref: { branch: 'main' } } },
  };
  const source = { repositoryUrl: 'ssh://git@git.example/fleet', path: './apps', branch: 'main', syncedRevision: NEW };
  expect(await read(objects, appliedBy('helm'))).toMatchObject({
    source,
    syncs: [{ revision: '1.0.0' }, { revision: '1.1.0', release: 2, at: LATER }],
  });
  expect(await read(objects, appliedBy('kustomize'))).toMatchObject({
    source,
    syncs: [{ revision: NEW, isLatestTime: true }],
  });
});

it.each([
  [{ driftDetection: { mode: 'enabled' } }, true],
  [{ driftDetection: { mode: 'enabled' }, suspend: true }, false],
  [{ driftDetection: { mode: 'warn' } }, false],
  [{}, false],
])('says whether a HelmRelease with %j undoes a direct change', async (spec, isSelfHealing) => {
  expect(await read({ 'helmreleases/apps': { metadata: {}, spec } }, appliedBy('helm'))).toMatchObject({
    isSelfHealing,
  });
});

it.each([
  [{ tag: 'v2' }, 'refs/tags/v2'],
  [{ semver: '2.x' }, '2.x'],
  [{ commit: OLD }, OLD],
])('sees that %j overrides the branch of a GitRepository', async (pin, branch) => {
  const objects = {
    'kustomizations/apps': { spec: { sourceRef: { kind: 'GitRepository', name: 'fleet' } } },
    'gitrepositories/fleet': { spec: { url: 'https://git.example/fleet', ref: { branch: 'main', ...pin } } },
  };
  expect((await read(objects, appliedBy('kustomize')))?.source?.branch).toBe(branch);
});

function readArtifact(path: string, copy: readonly object[], more: Parameters<typeof serve>[0] = {}) {
  const sources = [
    { alias: 'repo', kind: 'GitRepository', name: 'fleet', namespace: 'git' },
    { alias: 'chart', kind: 'OCIRepository', name: 'fleet' },
  ];
  const artifacts = [
    { name: 'cart', copy: [{ from: '@repo/cart/**', to: '@artifact/' }] },
    { name: 'web', copy },
  ];
  const objects = {
    'flux/kustomizations/apps': {
      spec: { path, sourceRef: { kind: 'ExternalArtifact', name: 'web' } },
      status: { lastAppliedRevision: 'latest@sha256:0f', lastAppliedOriginRevision: `main@sha1:${NEW}` },
    },
    'flux/externalartifacts/web': { spec: { sourceRef: { kind: 'ArtifactGenerator', name: 'split' } } },
    'flux/artifactgenerators/split': { spec: { sources, artifacts } },
    'git/gitrepositories/fleet': { spec: { url: 'https://git.example/fleet', ref: { branch: 'main' } } },
  };
  return read({ ...objects, ...more }, appliedBy('kustomize'));
}

const copy = (from: string, to: string, strategy?: string) => ({ from, to: `@artifact/${to}`, strategy });

it.each([
  ['./', [copy('@repo/apps/web/**', '')], './apps/web'],
  ['./prod', [copy('@repo/apps/base/**', 'base/'), copy('@repo/apps/prod/**', 'prod/')], './apps/prod'],
  ['deploy/web/prod', [copy('@repo/apps/web/', 'deploy/')], './apps/web/prod'],
  ['./apps', [copy('@repo/**', '')], './apps'],
])('follows the folder %s of an ExternalArtifact back to Git, case %#', async (folder, copies, path) => {
  expect(await readArtifact(folder, copies)).toMatchObject({
    source: { repositoryUrl: 'https://git.example/fleet', path, branch: 'main', syncedRevision: NEW },
    spec: { path },
  });
});

it.each([
  ['rearranges folders', [copy('@repo/shared/**', 'base/'), copy('@repo/apps/prod/**', 'prod/')], {}],
  ['replaces a file', [copy('@repo/apps/**', ''), copy('@repo/env/eu.yaml', 'prod/env.yaml')], {}],
  ['has a second source', [copy('@repo/apps/**', ''), copy('@chart/apps/**', '')], {}],
  ['is not from Git', [copy('@chart/**', '')], {}],
  ['unpacks an archive', [copy('@repo/prod', '', 'Extract')], {}],
  ['has nothing in that folder', [copy('@repo/apps/pro/**', 'pro/')], {}],
  ['may not be read', [copy('@repo/**', '')], { 'flux/artifactgenerators/split': 403 }],
])('gives no folder for an ExternalArtifact whose generator %s', async (_, copies, more) => {
  const found = await readArtifact('./prod', copies, more);
  expect(found).toMatchObject({ kind: 'Kustomization', source: undefined, spec: { path: './prod' } });
});

it('asks nothing about an object that only Helm has installed', async () => {
  expect(await read({}, { labels: { 'app.kubernetes.io/instance': 'shop' } })).toBeNull();
});
