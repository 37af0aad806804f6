import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { AjvJsonSchemaValidator } from '@modelcontextprotocol/sdk/validation/ajv';
import { parse } from 'yaml';
import { loadJsonSchema, type SchemaName } from '../../../app/config/json-schema.js';

const validators: Partial<Record<SchemaName, (value: unknown) => { valid: boolean }>> = {};

async function isValid(name: SchemaName, yaml: string): Promise<boolean> {
  validators[name] ??= new AjvJsonSchemaValidator().getValidator(await loadJsonSchema(name, null));
  return validators[name](parse(yaml)).valid;
}

const listYamlFiles = (folder: string) =>
  readdirSync(folder).flatMap((name) => (name.endsWith('.yaml') ? [`${folder}/${name}`] : []));

const TEMPLATE_FILES = readdirSync('templates', { recursive: true }).flatMap((name) =>
  name.endsWith('.yaml') ? [`templates/${name}`] : [],
);

/** The complete medic.yaml examples in the chapters and in the pages of the packs. */
const DOCUMENTED_CONFIGS = readdirSync('docs')
  .filter((name) => name.endsWith('.md'))
  .concat('../packs/README.md')
  .flatMap((name) => [...readFileSync(`docs/${name}`, 'utf8').matchAll(/^```yaml\n(.*?)^```$/gms)])
  .flatMap(([, text = '']) => (/^services:\n/m.test(text) && /environment:/.test(text) ? [text] : []))
  .map((text) => (/^version:/m.test(text) ? text : `version: 1\n${text}`));

const withChecks = (checks: string) =>
  `{ version: 1, subjects: [{ name: a, type: tikv, environment: production, pd: { endpoints: ['http://pd:2379'] }, checks: ${checks} }] }`;

describe('the JSON Schema', () => {
  /** `npm run docs` regenerates the files. */
  it.each(['medic', 'checks', 'playbook'] as const)('in schemas/%s.json matches the code', async (name) => {
    const text = `${JSON.stringify(await loadJsonSchema(name, null), null, 2)}\n`;
    if (process.env.UPDATE_DOCS) writeFileSync(`schemas/${name}.json`, text);
    expect(readFileSync(`schemas/${name}.json`, 'utf8')).toBe(text);
  });

  it.each([...listYamlFiles('playbooks'), ...TEMPLATE_FILES])('accepts %s', async (path) => {
    expect(await isValid(path.endsWith('/medic.yaml') ? 'medic' : 'playbook', readFileSync(path, 'utf8'))).toBe(true);
  });

  it('accepts the examples in the manual', async () => {
    expect(DOCUMENTED_CONFIGS.length).toBeGreaterThan(1);
    for (const text of DOCUMENTED_CONFIGS)
      expect({ text, valid: await isValid('medic', text) }).toEqual({ text, valid: true });
  });

  it('accepts fixed words in any letter case and a bare port, as Medic does', async () => {
    expect(await isValid('medic', '{ version: 1, web: { listen: 8470, auth: Passkey } }')).toBe(true);
    expect(await isValid('medic', withChecks('[{ id: full, severity: HIGH }]').replace('tikv', 'TiKV'))).toBe(true);
    expect(await isValid('medic', '{ version: 1, web: { auth: Passkeys } }')).toBe(false);
  });

  it.each([
    ['services: []', true],
    ['subjects: []', true],
    ['subjects: [{ name: a }]', false],
    ['services: [], subjects: []', false],
    ['roles: { a: { approve: [reversible], services: [all] } }', true],
    ['roles: { a: { approve: [reversible], subjects: [all] } }', true],
    ['roles: { a: { approve: [reversible] } }', false],
    ['anonymous: { approve: [], services: [all] }', true],
  ])('takes one of `services` and `subjects`: %s', async (settings, expected) => {
    expect(await isValid('medic', `{ version: 1, ${settings} }`)).toBe(expected);
  });

  it('knows the shape of checks, in medic.yaml and in their own file', async () => {
    expect(await isValid('medic', withChecks("[./checks, { id: full, when: 'true', for: 2m }]"))).toBe(true);
    expect(await isValid('medic', withChecks("[{ id: full, wehn: 'true' }]"))).toBe(false);
    expect(await isValid('checks', 'checks: [{ id: full, severity: high }]')).toBe(true);
    expect(await isValid('checks', 'checks: [{ id: full, severity: severe }]')).toBe(false);
  });
});
