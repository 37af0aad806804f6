/**
 * Tests run as ESM in Jest's VM modules. Start them through scripts/test.mjs, which sets
 * NODE_OPTIONS=--experimental-vm-modules.
 */
export default {
  testEnvironment: 'node',
  roots: ['<rootDir>/tests', '<rootDir>/lab/tests'],
  testMatch: ['**/*.test.ts'],
  extensionsToTreatAsEsm: ['.ts'],
  moduleNameMapper: { '^(\\.{1,2}/.*)\\.js$': '$1' },
  transform: {
    '^.+\\.ts$': [
      '@swc/jest',
      { jsc: { target: 'es2022', parser: { syntax: 'typescript' } }, module: { type: 'es6' }, sourceMaps: 'inline' },
    ],
  },
  testTimeout: 30_000,
  maxWorkers: 2,
};
