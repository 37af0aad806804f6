import { readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import semver from 'semver';
import { NODE_RANGE, requireNode } from '../../../scripts/setup/node-version.mjs';

const read = (file: string) => JSON.parse(readFileSync(file, 'utf8'));

describe('the Node version', () => {
  it.each(['20.19.0', '20.20.2', '22.13.0', '22.21.1', '24.0.0', '25.2.1'])('may be %s', (version) => {
    expect(() => requireNode(version)).not.toThrow();
  });

  it.each(['18.20.4', '20.18.3', '21.7.3', '22.12.0', '23.11.0'])('may not be %s', (version) => {
    expect(() => requireNode(version)).toThrow(`MEDIC_SETUP_NODE  Medic does not run on Node ${version}. It requires `);
  });

  it('matches the range declared to npm', () => {
    expect(read('package.json').engines.node).toBe(NODE_RANGE);
    expect(read('package-lock.json').packages[''].engines.node).toBe(NODE_RANGE);
  });

  it('is within the range that the linter supports', () => {
    expect(semver.subset(NODE_RANGE, read('node_modules/oxlint/package.json').engines.node)).toBe(true);
  });
});
