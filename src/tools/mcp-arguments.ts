/** The input that an MCP tool accepts, as far as the server declares it. */
export interface InputSchema {
  readonly properties?: Readonly<Record<string, { readonly type?: unknown }>>;
  readonly required?: readonly string[];
}

/** Converts query parameters to the types that the tool expects. */
export function buildToolArguments(
  parameters: URLSearchParams,
  { properties = {} }: InputSchema,
): Record<string, unknown> {
  return Object.fromEntries([...parameters].map(([name, text]) => [name, parseArgument(text, properties[name]?.type)]));
}

/** Parses a value as JSON, falling back to text. The server reports an error if it expects another type. */
function parseArgument(text: string, type: unknown): unknown {
  if (type === 'string') return text;
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

const NAME_PATTERN = /^\w{1,60}$/;
const MAX_ARGUMENTS_SHOWN = 12;

/**
 * Describes a tool's parameters, for example `?query=string&limit=integer`. Includes only names and types, because the
 * server's descriptions are untrusted. Returns an empty string if the schema is not known yet.
 */
export function describeToolArguments({ properties = {}, required = [] }: InputSchema = {}): string {
  const names = Object.keys(properties).filter((name) => NAME_PATTERN.test(name));
  const sorted = names
    .sort((a, b) => Number(required.includes(b)) - Number(required.includes(a)))
    .slice(0, MAX_ARGUMENTS_SHOWN);
  const argumentTexts = sorted.map((name) => `${name}=${formatTypeName(properties[name]?.type)}`);
  return argumentTexts.length > 0 ? `?${argumentTexts.join('&')}` : '';
}

const formatTypeName = (type: unknown): string =>
  typeof type === 'string' && NAME_PATTERN.test(type) ? type : 'value';
