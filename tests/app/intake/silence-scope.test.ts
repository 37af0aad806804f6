import { expect, it } from '@jest/globals';
import { findSilenceScope, toMatcher } from '../../../app/intake/silence-scope.js';
import { indexHosts } from '../../../src/domain/dispatch/resolve-alert.js';

const NODES = [1, 10].map((n) => ({
  name: `n${n}`,
  host: `db-${n}`,
  pod: `orders-${n}`,
  hostNames: [`db-${n}`, `10.0.0.${n}`],
  addresses: [`10.0.0.${n}:3306`],
  isAlone: n === 1,
}));
const SERVICE = {
  name: 'orders',
  environment: 'prod',
  namespace: 'shop',
  checks: ['up', 'lag'],
  listNodes: async () => NODES,
};
const findHost = indexHosts(
  NODES.map(({ hostNames }) => ({ names: hostNames, placement: { subject: '', target: null } })),
);
const [FIRST, SECOND] = NODES.map(({ name, host }) => ({ targets: [name, host] }));

const parse = (text: string) =>
  text.split(' ').map((one) => {
    const [name, operator, value] = one.split(/(=~|!~|!=|=)/);
    return toMatcher({ name, value, isRegex: operator.endsWith('~'), isEqual: operator.startsWith('=') });
  });

it.each([
  ['instance=db-1:9100', FIRST],
  ['instance=db-1:9104', FIRST],
  ['instance=db-10:9104', null],
  ['instance=10.0.0.10:3306', SECOND],
  ['instance=db-1.example.com:9100', FIRST],
  ['instance=~db-1|b-10', FIRST],
  ['instance=~(?i)DB-[[:digit:]]:.*', FIRST],
  ['instance=~db-.*', {}],
  ['instance=db-.*', null],
  ['job=orders instance!=db-1:9100', SECOND],
  ['host=~db-.* host!~.*0', FIRST],
  ['namespace=shop pod=orders-10', SECOND],
  ['namespace=other pod=orders-10', null],
  ['host=db-1 env=staging', null],
  ['host=db-1 alertname=DiskFull', null],
  ['host=db-1 mountpoint=/var', null],
  ['host=db-1 alertname=lag', { ...FIRST, checks: ['lag'] }],
  ['host=db-1 alertname!=Watchdog team!=web', FIRST],
  ['host=db-1 severity!=critical', { ...FIRST, severities: ['high', 'medium'] }],
  ['alertname=~.+', {}],
  ['alertname=~.+ team!=db', null],
])('gives the silence %s the scope %j', async (matchers, scope) => {
  expect(await findSilenceScope(parse(matchers), SERVICE, findHost)).toEqual(scope);
});

it('keeps the earlier scope while the nodes cannot be listed', async () => {
  const service = { ...SERVICE, listNodes: async () => null };
  expect(await findSilenceScope(parse('host=db-1'), service, findHost, FIRST)).toBe(FIRST);
});
