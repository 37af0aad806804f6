import { readIndented, readLinePrefix, type Span } from './values.js';

const DOCUMENT_START = /^(?=---|- apiVersion:)/m;
const SECRET_KIND =
  /^ {0,2}kind: ["']?Secret\b|"kind": ?"Secret",\s{0,40}"(?:metadata|data|stringData|type|apiVersion)"/m;
const DATA_FIELD = /(?:data|stringData):(?<=^ {0,40}\w{1,10}:)[ \t]*$|"(?:data|stringData)": ?\{(?<json>[^{}]*)/gm;
const JSON_VALUE = /(?<=": ?")(?:[^"\\]|\\.){1,100000}/g;
const YAML_KEY = /^[\w.-]+:(?: +[|>][+-]?$| +|$)/;

/** Finds the values in the manifest of a Kubernetes Secret, whose keys can have any name. */
export function findKubernetesSecrets(text: string): Span[] {
  if (!text.includes('Secret')) return [];
  let end = 0;
  return text.split(DOCUMENT_START).flatMap((document) => {
    const start = end;
    end += document.length;
    return SECRET_KIND.test(document) ? listValues(document).map(([from, to]): Span => [start + from, start + to]) : [];
  });
}

function listValues(document: string): readonly Span[] {
  const spans: Span[] = [];
  for (const { 0: field, groups, index } of document.matchAll(DATA_FIELD)) {
    const end = index + field.length;
    if (groups?.json !== undefined) {
      const start = end - groups.json.length;
      for (const { 0: value, index: at } of groups.json.matchAll(JSON_VALUE))
        spans.push([start + at, start + at + value.length]);
    } else if (index >= (spans.at(-1)?.[1] ?? 0)) {
      for (const [from, to] of readIndented(document, end, readLinePrefix(document, index), 'block'))
        spans.push([from + (YAML_KEY.exec(document.slice(from, to))?.[0].length ?? 0), to]);
    }
  }
  return spans;
}
