import * as z from 'zod';
import { type AuditReport, createAdvisory } from './advisory.js';

/** One message of `govulncheck -json`. Exactly one key is set. */
const Message = z.strictObject({
  config: z.object({ protocol_version: z.string() }).optional(),
  progress: z.unknown().optional(),
  SBOM: z.unknown().optional(),
  osv: z.object({ id: z.string(), summary: z.string().optional(), details: z.string().optional() }).optional(),
  finding: z
    .object({
      osv: z.string(),
      fixed_version: z.string().optional(),
      trace: z
        .array(z.object({ module: z.string(), version: z.string().optional(), function: z.string().optional() }))
        .min(1),
    })
    .optional(),
});

/** Parses govulncheck's messages, given either as a stream or as a JSON array. Returns `null` for other JSON. */
export function readGovulncheck(values: readonly unknown[]): AuditReport | null {
  const stream = values.flat();
  if (!Message.safeParse(stream[0]).data?.config) return null;
  const messages = stream.flatMap((value) => Message.safeParse(value).data ?? []);
  // govulncheck lists every known vulnerability of the modules, including those in versions that the project does not
  // use. Only its `finding` messages refer to the versions in use.
  const titles = new Map(
    messages.flatMap(({ osv }) => (osv ? [[osv.id, osv.summary ?? osv.details ?? ''] as const] : [])),
  );
  const findings = messages.flatMap(({ finding }) => finding ?? []);
  const called = new Set(findings.filter(({ trace }) => trace[0]?.function).map(({ osv }) => osv));
  const advisories = findings.flatMap(({ osv: id, fixed_version: fixed, trace }) =>
    trace.slice(0, 1).map(({ module, version }) =>
      createAdvisory({
        id,
        title: `${called.has(id) ? '' : '(no call found) '}${titles.get(id) ?? id}`,
        package: module,
        ecosystem: 'Go',
        versions: version ? [version] : [],
        fixed: fixed ? [fixed] : [],
        isDev: called.has(id) ? false : null,
      }),
    ),
  );
  const gaps = [
    ...(messages.length < stream.length ? ["some messages are not in govulncheck's format"] : []),
    ...(messages.length === 1 ? ['the scan ended before it checked anything'] : []),
  ];
  return { kind: 'scan', advisories, gaps };
}
