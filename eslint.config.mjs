import tseslint from 'typescript-eslint';

/**
 * Runs only the rules that need type information, and only on non-test sources. Biome handles formatting and all other
 * linting, including for tests.
 */
export default [
  { ignores: ['dist/**', 'node_modules/**', 'tests/**', 'lab/tests/**'] },
  {
    files: ['**/*.ts'],
    languageOptions: {
      parser: tseslint.parser,
      parserOptions: { projectService: true, tsconfigRootDir: import.meta.dirname },
    },
    plugins: { '@typescript-eslint': tseslint.plugin },
    rules: {
      '@typescript-eslint/no-floating-promises': 'error',
      '@typescript-eslint/no-misused-promises': 'error',
      '@typescript-eslint/switch-exhaustiveness-check': ['error', { considerDefaultExhaustiveForUnions: true }],
    },
  },
];
