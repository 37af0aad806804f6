import * as z from 'zod';
import { Duration } from './duration.js';
import { parsedText } from './schema-issues.js';
import { SecretSource } from './secret-source.js';

export const DEFAULT_INTAKE_PORT = 9465;

/** Exceeds the usual values of Alertmanager's `repeat_interval`, which range from 4 to 24 hours. */
export const DEFAULT_ALERT_EXPIRY_MS = 25 * 3_600_000;

const LISTEN_ERROR = 'must be a port, or an address and a port like `127.0.0.1:9465`';

/** A port alone listens on loopback. `:PORT` is rejected, because other tools read it as every interface. */
export const Listen = parsedText((text) => {
  const [, host = '127.0.0.1', digits] = /^(?:([A-Za-z0-9._-]+|\[[0-9a-fA-F:]+\]):)?(\d{1,5})$/.exec(text) ?? [];
  const port = Number(digits);
  if (port >= 1 && port <= 65_535) return { host: host.replace(/^\[|\]$/g, ''), port };
  return null;
}, LISTEN_ERROR).meta({ type: ['string', 'integer'] });

/** The endpoint that accepts alerts, webhooks and files. If omitted, intake is disabled. */
export const Intake = z
  .strictObject({
    listen: Listen.default({ host: '127.0.0.1', port: DEFAULT_INTAKE_PORT }).describe(
      '`ADDRESS:PORT`, or a port on loopback. The default is `127.0.0.1:9465`.',
    ),
    token: SecretSource.meta({
      markdownDescription: 'The bearer token that senders of alerts, changes and files must present.',
    }),
    github: SecretSource.optional().describe('The secret with which GitHub signs its webhooks.'),
    pagerduty: SecretSource.optional().describe('The secret with which PagerDuty signs its webhooks.'),
    expireAlertsAfter: Duration.refine((ms) => ms >= 60_000, { error: 'must be at least `1m`' })
      .optional()
      .describe('When an alert that is not repeated expires. The default is `25h`. Keep it above `repeat_interval`.'),
  })
  .describe('the intake section')
  .optional();

export const IntakeConfigSchema = z.strictObject({
  listen: z.strictObject({ host: z.string(), port: z.number() }),
  token: SecretSource,
  github: SecretSource.optional(),
  pagerduty: SecretSource.optional(),
  expireAlertsAfter: z.number().optional(),
});

export type IntakeConfig = z.infer<typeof IntakeConfigSchema>;

export const Severities = z.record(z.string(), z.enum(['critical', 'high', 'medium', 'info']));
