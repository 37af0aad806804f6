import { describe, expect, it } from '@jest/globals';
import { parseMedicConfig } from '../../../app/config/medic.js';
import { parsePlaybook } from '../../../src/playbooks/load.js';

const CONFIG = `version: 1
hosts: [{ name: web-1, address: 192.0.2.1, transport: ssh, services: [cron] }]
KEY:
  - name: shop
    type: service
    unit: shop
    hosts: [web-1]
    autonomy: ask
roles: { oncall: { approve: [reversible], KEY: [shop] } }
anonymous: { approve: [], KEY: [shop] }
`;
const PLAYBOOK = `{ version: 1, name: fix, title: t, KEY: [service], cures: [x], refutedBy: r, effect: e, risk: r,
  steps: [{ action: start-node }] }`;

describe.each(['services', 'subjects'])('a file that says `%s`', (key) => {
  const load = (from = '', to = '') =>
    parseMedicConfig({ path: 'medic.yaml', text: CONFIG.replace(from, to).replaceAll('KEY', key) });

  it("declares services and grants, and keeps a host's own `services`", () => {
    expect(load()).toMatchObject({
      subjects: [{ name: 'shop' }],
      hosts: [{ services: ['cron'] }],
      authority: { roles: { oncall: { subjects: ['shop'] } }, anonymous: { subjects: ['shop'] } },
    });
  });

  it.each([
    ['autonomy: ask', 'autonomy: full', `medic.yaml:8:15  \`${key}[0].autonomy\` must be one of`],
    ['unit:', 'unti:', 'medic.yaml:6:5  `unti` is not a setting'],
    ['[web-1]', '[{ services: [a] }]', `medic.yaml:7:13  \`${key}[0].hosts[0]\` needs either`],
    ['KEY: [shop]', 'KEY: [shoop]', `medic.yaml:9:54  \`roles.oncall.${key}[0]\` must be the name of a service`],
    [', KEY: [shop]', '', '`roles.oncall.services` is missing'],
    ['KEY:', 'KEYs:', 'Did you mean `services`?'],
  ])('reports a mistake as it was written: %s to %s', (from, to, message) => {
    expect(() => load(from, to)).toThrow(message);
  });

  it('is refused if it also has the other name', () => {
    const other = key === 'services' ? 'subjects' : 'services';
    expect(() => load('roles:', `${other}: []\nroles:`)).toThrow('The file has both `services` and `subjects`');
    expect(() => load('[reversible],', `[reversible], ${other}: [all],`)).toThrow('`roles.oncall` has both');
  });

  it('gives the types of a playbook', () => {
    expect(parsePlaybook({ path: 'fix.yaml', text: PLAYBOOK.replace('KEY', key) }).subjects).toEqual(['service']);
  });
});
