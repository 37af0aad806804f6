import { parseDocument } from 'yaml';
import { isMapping } from '../../../src/checks/expression/value.js';
import { normalizeYamlSpaces } from '../../../src/config/unicode-spaces.js';
import { addEntry, addHosts, type Graph, reject, setVariables } from './graph.js';

/** Splits text into words as a shell would, but expands nothing. Returns `null` if a quote is not closed. */
export function splitQuoted(text: string): string[] | null {
  const words: string[] = [];
  let isInWord = false;
  for (const [part, single, double, escaped] of text.matchAll(/'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)|[^\s'"\\#]+|./gs)) {
    if (part === '#') break;
    if (part === '"' || part === "'") return null;
    const piece = single ?? double?.replace(/\\(["\\])/g, '$1') ?? escaped ?? part;
    if (part.trim()) words.push(`${isInWord ? words.pop() : ''}${piece}`);
    isInWord = part.trim() !== '';
  }
  return words;
}

/** No message quotes a line, because it may hold a password. */
export function addIni(graph: Graph, text: string): void {
  let [group, kind] = ['ungrouped', 'hosts'];
  const declared = new Set(['all', 'ungrouped', ...graph.groups.keys()]);
  for (const [index, raw] of text.split('\n').entries()) {
    const line = raw.trim();
    const expect = (what: string) => reject(`line ${index + 1} must be ${what}`);
    const toVariable = (word: string) => parseAssignment(word) ?? expect('written with `name=value`');
    if (/^([#;]|$)/.test(line)) continue;
    const section = /^\[([^:\]\s]+)(?::(\w+))?\]\s*(#.*)?$/.exec(line);
    if (section) {
      [, group = '', kind = 'hosts'] = section;
      if (!['hosts', 'vars', 'children'].includes(kind)) expect('[GROUP], [GROUP:vars] or [GROUP:children]');
      if (kind !== 'vars') declared.add(group);
      addEntry(graph.groups, group);
    } else if (kind === 'vars') setVariables(addEntry(graph.groups, group).variables, [toVariable(line)]);
    else {
      const [name = '', ...words] = splitQuoted(line) ?? expect('closed with a quote');
      if (!/^[\p{L}\w[:][^=,;`]*(?<![^:]:)$/u.test(name)) expect('a host or a group');
      if (kind === 'hosts') addHosts(graph, name, group, words.map(toVariable));
      else addEntry(graph.groups, words.length === 0 ? name : expect('one group'), group);
    }
  }
  for (const name of graph.groups.keys()) if (!declared.has(name)) reject(`there is no section [${name}]`);
}

/** Ansible reads a value as a Python literal if it is one. */
function parseAssignment(text: string): [string, string] | null {
  const at = text.indexOf('=');
  const value = text.slice(at + 1).trim();
  const isLiteral = /^('[^']*'|"([^"\\]|\\.)*"|\d+)\s*(#.*)?$/.test(value);
  return at < 1 ? null : [text.slice(0, at).trim(), isLiteral ? (splitQuoted(value)?.[0] ?? '') : value];
}

/** Unlike medic.yaml, Ansible's files may have repeated keys, merge keys, and tags such as `!vault`. */
export function parseAnsibleYaml(text: string): unknown {
  try {
    // Much faster, for the output of `ansible-inventory`.
    return JSON.parse(text);
  } catch {
    const document = parseDocument(normalizeYamlSpaces(text), { merge: true, uniqueKeys: false, logLevel: 'error' });
    const [error] = document.errors;
    if (error) reject(`line ${error.linePos?.[0].line} is not valid YAML (${error.code})`);
    return document.toJS({ maxAliasCount: 10_000 });
  }
}

export function listEntries(value: unknown, what: string): [string, unknown][] {
  if (value === null || value === undefined) return [];
  return isMapping(value) ? Object.entries(value) : reject(`${what} must be a mapping`);
}

/** A YAML inventory has a mapping of names, where `ansible-inventory --list` has a list. */
function listMembers(value: unknown, what: string): [string, unknown][] {
  if (typeof value !== 'string' && !Array.isArray(value)) return listEntries(value, what);
  const names: unknown[] = [value].flat().map((one) => one?.__ansible_unsafe ?? one);
  return names.map((name) => [typeof name === 'string' ? name : reject(`${what} must be a mapping`), null]);
}

/** Adds a YAML inventory, or the output of `ansible-inventory --list`. */
export function addDocument(graph: Graph, document: unknown): void {
  const { _meta: meta, ...groups } = Object.fromEntries(listEntries(document, 'the inventory'));
  for (const [name, body] of Object.entries(groups)) addGroup(graph, name, body, 'all');
  for (const [name, values] of listEntries(isMapping(meta) ? meta.hostvars : null, '`hostvars`'))
    addHosts(graph, name, 'all', listEntries(values, `the host ${name}`));
}

function addGroup(graph: Graph, name: string, body: unknown, parent: string): void {
  const { variables } = addEntry(graph.groups, name, parent);
  for (const [key, value] of listEntries(body, `the group ${name}`)) {
    const what = `\`${key}\` of the group ${name}`;
    if (key === 'vars') setVariables(variables, listEntries(value, what));
    else if (key === 'children') for (const [child, own] of listMembers(value, what)) addGroup(graph, child, own, name);
    else if (key !== 'hosts') reject(`${what} must be under \`hosts\`, \`children\` or \`vars\``);
    else
      for (const [host, own] of listMembers(value, what))
        addHosts(graph, host, name, listEntries(own, `the host ${host}`));
  }
}
