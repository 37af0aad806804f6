import type { HttpCall } from '../../domain/diagnosis/query.js';
import {
  ANY_MUTATION,
  type Argv,
  type CommandClass,
  type CommandClassifier,
  type HttpClassifier,
  restrictedQuery,
  UNKNOWN_MUTATION,
  type Word,
} from '../classifier.js';
import { findApiAtEndpoint, type Inventory } from '../inventory.js';
import { type ParsedOption, readOptions } from '../shell/options.js';
import { isLiteral, literal } from '../shell/words.js';
import { classifyHttp } from './http.js';

export interface HttpClientRules extends Inventory {
  readonly httpClassifiers: readonly HttpClassifier[];
  /** APIs that no member of the service serves: Medic's own, such as `diff`, and the team's tools. */
  readonly toolApis?: readonly string[];
}

/**
 * Builds classifiers that classify a `curl` or `wget` command by the single HTTP request that it sends. A command with
 * an unrecognized option is left unclassified. If that command might also use a method other than GET, it is assumed to
 * be able to change any target, because URLs can contain glob patterns.
 */
export const buildHttpClientClassifiers = (senders: HttpClientRules): readonly CommandClassifier[] => [
  { program: 'curl', classify: (argv) => classifyRequest(argv, parseCurl(argv), senders) },
  { program: 'wget', classify: (argv) => classifyRequest(argv, parseWget(argv), senders) },
];

/** An HTTP request to an endpoint whose API has not been determined yet. */
interface ParsedRequest extends Omit<HttpCall, 'api'> {
  /** The host, and the port if the URL has one. */
  readonly endpoint: string;
  readonly defaultPort: number;
}

function classifyRequest({ words }: Argv, sent: ParsedRequest | null, senders: HttpClientRules): CommandClass | null {
  if (!sent) return words.some(({ text }) => NON_GET_OPTION.test(text)) ? ANY_MUTATION : null;
  const { endpoint, defaultPort, ...call } = sent;
  const { httpClassifiers, toolApis = [] } = senders;
  const api = findApiAtEndpoint(endpoint, senders) ?? findApiAtEndpoint(`${endpoint}:${defaultPort}`, senders);
  if (api !== undefined) return classifyHttp({ ...call, api }, httpClassifiers);
  // A host name that is not in the inventory may still resolve to a member, so test the request against the rules of
  // every API that members serve.
  const verdicts = httpClassifiers
    .filter((row) => !toolApis.includes(row.api))
    .map((row) => classifyHttp({ ...call, api: row.api }, [row]));
  const worse = verdicts.find((verdict) => verdict.kind !== 'read' && verdict !== UNKNOWN_MUTATION);
  return worse ?? (call.method === 'GET' ? restrictedQuery(`${endpoint} is not in the inventory`) : null);
}

export const CURL_ADVICE =
  'a read is one GET of a URL that is written out, without credentials, redirects (-L) or files, as in `curl -sS http://HOST:PORT/health`';

/** Matches options that can make a request something other than a GET. */
const NON_GET_OPTION = /^-[a-zA-Z]*[XdFTK]|^--(request|data|json|form|upload|config|method|post|body)/;

/**
 * Recognized curl options: those that only affect the output or connection, and those that build the request. `-L`,
 * `-K`, `-T`, `-x` and `-u` are not recognized.
 */
const CURL = {
  flags: 'sSfikvgN46GIn',
  valued: 'XmdHowEAD',
  longs: [
    ...[
      'silent',
      'show-error',
      'fail',
      'fail-with-body',
      'include',
      'insecure',
      'verbose',
      'globoff',
      'no-buffer',
      'get',
      'head',
    ],
    ...[
      'compressed',
      'http1.1',
      'http2',
      'no-progress-meter',
      'tlsv1.2',
      'tlsv1.3',
      'ipv4',
      'ipv6',
      'http1.0',
      'netrc',
    ],
  ],
  longValued: [
    ...[
      'request',
      'max-time',
      'connect-timeout',
      'retry',
      'retry-delay',
      'data',
      'data-raw',
      'data-urlencode',
      'header',
      'output',
    ],
    ...['write-out', 'cacert', 'capath', 'cert', 'key', 'cert-type', 'key-type', 'url', 'user-agent', 'dump-header'],
  ],
  order: 'mixed',
} as const;

function parseCurl({ words }: Argv): ParsedRequest | null {
  const options = readOptions(words.slice(1).map(readUnquotedUrl), CURL);
  const urls = [...(options?.operands ?? []), ...getOptionValues(options?.given ?? [], ['url']).map(literal)];
  const [url, second] = urls;
  if (!options || !url || second || !isLiteral(url) || !options.given.every(isHarmless)) return null;
  const has = (names: RegExp) => options.given.some(({ name }) => names.test(name));
  // With both, curl would print the password that it found.
  if (has(/^(n|netrc)$/) && has(/^(v|verbose)$/)) return null;
  const data = getOptionValues(options.given, ['d', 'data', 'data-raw', 'data-urlencode']);
  const isGetOrHead = has(/^(G|get|I|head)$/);
  const method =
    getLastOptionValue(options.given, ['X', 'request']) ?? (data.length === 0 || isGetOrHead ? 'GET' : 'POST');
  const more =
    isGetOrHead && data.length > 0 ? `${url.text.includes('?') ? '&' : '?'}${data.map(encodeURI).join('&')}` : '';
  const written = has(/^(g|globoff)$/)
    ? url.text.replace(/\?.*/s, (query) => query.replace(/[{}[\]]/g, encodeURI))
    : url.text;
  return toParsedRequest({ url: written + more, method, body: isGetOrHead ? null : (data.at(-1) ?? null) });
}

/** To the shell, the `?` in a URL is a glob. It stays as it is, because no folder is named like `http:` or `host:80`. */
const readUnquotedUrl = (word: Word): Word =>
  !word.dynamic && /^(https?:\/\/[\w.-]+(:\d+)?|[\w.-]+:\d+)\/[^*?[(]*\?[^*?[(]*$/.test(word.text)
    ? literal(word.text)
    : word;

const HARMLESS_HEADER =
  /^(Accept(-Encoding|-Language)?|Content-Type|Host|User-Agent|Origin|Cache-Control|X-Scope-OrgID):[^\r\n]*$/i;

/** `@` makes curl read a file, `%output` makes it write one, and a header may override the method. */
function isHarmless({ name, value }: ParsedOption): boolean {
  if (/^(o|output|D|dump-header)$/.test(name)) return value === '/dev/null' || value === '-';
  if (name === 'H' || name === 'header') return HARMLESS_HEADER.test(value ?? '');
  if (name === 'A' || name === 'user-agent') return !/[\r\n]/.test(value ?? '');
  if (name === 'w' || name === 'write-out') return !/^@|%output/.test(value ?? '');
  if (name === 'retry') return /^\d$/.test(value ?? '');
  if (name === 'data-urlencode') return !value?.includes('@');
  return name !== 'd' && name !== 'data' ? true : !value?.startsWith('@');
}

function parseWget({ words }: Argv): ParsedRequest | null {
  const options = readOptions(words.slice(1), { flags: 'qS', valued: 'OTt', order: 'mixed' });
  const [url, second] = options?.operands ?? [];
  if (!options || !url || second || !isLiteral(url)) return null;
  const output = getLastOptionValue(options.given, ['O']);
  return output === '-' || output === '/dev/null'
    ? toParsedRequest({ url: url.text, method: 'GET', body: null })
    : null;
}

function toParsedRequest({
  url,
  method,
  body,
}: {
  url: string;
  method: string;
  body: string | null;
}): ParsedRequest | null {
  const [, endpoint, path = '/'] = /^(?:https?:\/\/)?([A-Za-z0-9.-]+(?::\d+)?)(\/[^{}[\]]*)?$/.exec(url) ?? [];
  if (!endpoint || !isMethod(method)) return null;
  const defaultPort = url.startsWith('https:') ? 443 : 80;
  return { kind: 'http', endpoint, defaultPort, method, path, ...(body === null ? {} : { body }) };
}

const isMethod = (text: string): text is HttpCall['method'] => /^(GET|POST|PUT|DELETE)$/.test(text);

const getOptionValues = (given: readonly ParsedOption[], names: readonly string[]): readonly string[] =>
  given.flatMap(({ name, value }) => (value !== null && names.includes(name) ? [value] : []));

const getLastOptionValue = (given: readonly ParsedOption[], names: readonly string[]): string | null =>
  getOptionValues(given, names).at(-1) ?? null;
