/** Has the forms that servers built with Pydantic (`anyOf` with null, `$defs`) and with Zod (inline keywords) send. */
export const TRACE_SEARCH = {
  type: 'object',
  properties: {
    status: { anyOf: [{ $ref: '#/$defs/Status' }, { type: 'null' }], default: null, description: 'Only\n  these.' },
    service: { type: 'string', minLength: 1, title: 'Service' },
    limit: { type: 'integer', minimum: 1, maximum: 100, default: 20 },
    sample: { type: 'number', exclusiveMinimum: 0, maximum: Number.MAX_SAFE_INTEGER },
    since: { type: ['string', 'null'], format: 'duration', pattern: '^[0-9]+m$' },
    kinds: { type: 'array', items: { oneOf: [{ const: 'client' }, { const: 'server' }] }, maxItems: 2 },
    filters: { type: 'array', items: { allOf: [{ $ref: '#/$defs/Filter' }] } },
    version: { const: 2 },
  },
  required: ['service'],
  $defs: {
    Status: { type: 'string', enum: ['ok', 'error'] },
    Filter: {
      type: 'object',
      properties: { key: { type: 'string' }, op: { enum: ['=', '!='] } },
      required: ['key', 'op'],
    },
  },
};
