import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { isSecretName } from '../../../src/evidence/own-secrets.js';
import { type InventoryHost, reject } from './graph.js';

const MAX_REFERENCES = 20;
const MAX_TOKENS = 200;

/** `undefined` is a variable that is not defined. */
type Value = string | undefined;

interface Scope {
  getVariable(name: string): Value;
  getEnv(name: string): Value;
  refuse(): never;
}

/** Returns a variable with its `{{ }}` filled in, or `undefined` if it is empty. Throws `MEDIC_CONFIG_INVALID`. */
export function resolveVariable(host: InventoryHost, name: string): Value {
  if (host.getVariable(name) === null) reject(`its \`${name}\` is encrypted or is not text`);
  let references = 0;
  let unset: string | undefined;
  const scope: Scope = {
    refuse: () => reject(`its \`${name}\` needs Jinja or a vault, which Medic does not evaluate`),
    getEnv(variable) {
      const value = process.env[variable];
      if (!value) unset = variable;
      // A login is shown and stored. A variable such as SSH_KEY often holds only the path of a key.
      else if (isSecretName(variable) && !existsSync(expandHome(value)))
        reject(`its \`${name}\` reads the environment variable ${variable}, which may hold a secret`);
      return value;
    },
    getVariable(variable) {
      const text = host.getVariable(variable);
      if (text === null || references++ > MAX_REFERENCES) return scope.refuse();
      return text?.replace(/\{\{(.*?)\}\}|\{[{%]/gs, (_, expression = '') => {
        unset = undefined;
        const value = evaluate(expression, scope) ?? scope.refuse();
        if (!value && unset) reject(`its \`${name}\` needs the environment variable ${unset}, which is not set`);
        return value;
      });
    },
  };
  return scope.getVariable(name) || undefined;
}

const expandHome = (path: string): string => path.replace(/^~(?=\/)/, homedir);

/** Knows only literals, variables, `lookup('env', NAME)`, `default`, `expanduser`, `int`, `or`, and joining text. */
function evaluate(expression: string, scope: Scope): Value {
  const tokens: string[] = expression.match(/'[^'\\]*'|"[^"\\]*"|\w+|\S/g) ?? [];
  const accept = (...choices: string[]) => choices.includes(tokens[0] ?? '') && tokens.shift();
  const expect = (...choices: string[]) => accept(...choices) || scope.refuse();

  function readChoice(): Value {
    const first = readJoined();
    const second = accept('or') ? readChoice() : first;
    return first || second;
  }

  function readJoined(): Value {
    const left = readFiltered();
    const operator = accept('~', '+');
    if (!operator) return left;
    // Values are all text here, so `+` after digits could be a sum.
    if (left === undefined || (operator === '+' && /^\d+$/.test(left))) scope.refuse();
    return left + (readJoined() ?? scope.refuse());
  }

  function readFiltered(): Value {
    let value = readOperand();
    while (accept('|')) {
      const filter = expect('default', 'd', 'expanduser', 'int');
      if (filter === 'expanduser') value &&= expandHome(value);
      else if (filter !== 'int') value = readDefault(value);
    }
    return value;
  }

  function readDefault(value: Value): Value {
    expect('(');
    const fallback = readChoice();
    const replacesEmpty = accept(',') && expect('true', 'True');
    expect(')');
    return replacesEmpty ? value || fallback : (value ?? fallback);
  }

  function readOperand(): Value {
    if (accept('lookup')) return readLookup();
    const token = tokens.shift() ?? '';
    if (/^['"]./s.test(token)) return token.slice(1, -1);
    if (/^\d+$/.test(token)) return token;
    return /^\w/.test(token) ? scope.getVariable(token) : scope.refuse();
  }

  function readLookup(): string {
    expect('(');
    if (!/^(ansible\.builtin\.)?env$/.test(readOperand() ?? '')) scope.refuse();
    expect(',');
    const value = scope.getEnv(readChoice() ?? scope.refuse());
    const fallback = accept(',') && expect('default') && expect('=') ? readChoice() : '';
    expect(')');
    return value ?? fallback ?? scope.refuse();
  }

  if (tokens.length > MAX_TOKENS) scope.refuse();
  const result = readChoice();
  return tokens.length === 0 ? result : scope.refuse();
}
