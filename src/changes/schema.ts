import { z } from 'zod';
import { type Change, DATABASE_NAME, NETWORK_TABLES } from '../domain/changes/change.js';

const MAX_PATH_LENGTH = 512;
const MAX_LINE_LENGTH = 512;
const MAX_EDIT_LENGTH = 4_096;
const MAX_CONTENT_LENGTH = 8_192;
const MAX_STATEMENT_LENGTH = 1_000;
const MAX_EDITS = 10;
const MAX_FIELDS = 50;
export const MAX_REPLICAS = 1_000;
const MAX_PID = 2 ** 22;
const MAX_PROGRAM_LENGTH = 64;
const MAX_MEMORY_BYTES = 2 ** 44;

const oneLine = (maxLength: number) =>
  z
    .string()
    .max(maxLength)
    .refine((value) => !/[\p{Cc}\p{Cf}]/u.test(value), 'must be one line without control characters');

const line = oneLine(MAX_LINE_LENGTH);

const text = (maxLength: number) =>
  z
    .string()
    .max(maxLength)
    .refine(
      (value) => !/[^\P{Cc}\t\r\n]|\p{Cf}/u.test(value),
      'must have no control characters except tabs and line breaks',
    );

const isNormalPath = (value: string): boolean =>
  value === '/' || (/^(\/[^/]+)+$/.test(value) && !/\/\.\.?(\/|$)/.test(value));

const path = line
  .max(MAX_PATH_LENGTH)
  .refine(isNormalPath, 'must be an absolute path without `.`, `..`, `//` or a final `/`');

const owner = z.string().regex(/^\w[\w.-]{0,31}:\w[\w.-]{0,31}$/, 'must be `user:group`');
const mode = z.string().regex(/^[0-7]{3,4}$/, 'must be octal, such as `0644`');
const name = z.string().regex(/^\w[\w.-]{0,127}$/, 'must have only letters, digits, `_`, `.` and `-`');

const edit = z
  .strictObject({ old: text(MAX_EDIT_LENGTH), new: text(MAX_EDIT_LENGTH) })
  .refine((value) => value.old !== value.new, '`old` and `new` must differ');

const object = z.string().regex(/^[a-zA-Z][\w.-]{0,99}\/[a-z0-9][a-z0-9.:-]{0,252}$/, 'must be `kind/name`');
const fieldEdit = z.strictObject({
  field: line.min(1),
  value: text(MAX_EDIT_LENGTH),
  old: text(MAX_EDIT_LENGTH).min(1).optional(),
});

export const ChangeSchema = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('edit-file'), path, edits: z.array(edit).min(1).max(MAX_EDITS) }),
  z.strictObject({ kind: z.literal('restore-file'), path }),
  z.strictObject({ kind: z.literal('create-file'), path, content: text(MAX_CONTENT_LENGTH), owner, mode }),
  z.strictObject({ kind: z.literal('create-directory'), path, owner, mode }),
  z.strictObject({ kind: z.literal('move'), path, to: path.optional() }),
  z.strictObject({ kind: z.literal('set-symlink'), path, to: line.min(1) }),
  z.strictObject({ kind: z.literal('set-owner'), path, owner, recursive: z.boolean() }),
  z.strictObject({ kind: z.literal('set-mode'), path, mode }),
  z.strictObject({ kind: z.literal('grant-owner-access'), path }),
  z.strictObject({ kind: z.literal('set-attribute'), path, attribute: z.enum(['i', 'a']), on: z.boolean() }),
  z.strictObject({
    kind: z.literal('control-unit'),
    unit: z
      .string()
      .regex(/^\w[\w:.@\\-]{0,254}$/, 'must be the name of one unit')
      .optional(),
    operation: z.enum(['start', 'stop', 'restart', 'enable', 'disable', 'mask', 'unmask']),
    recreate: z.strictObject({ file: line, edits: z.array(edit).max(MAX_EDITS) }).optional(),
  }),
  z.strictObject({
    kind: z.literal('set-process-limit'),
    resource: z.string().regex(/^[a-z]{2,10}$/, 'must be a `prlimit` resource, such as `nofile`'),
    value: z.string().regex(/^(\d{1,20}|unlimited):(\d{1,20}|unlimited)$/, 'must be `SOFT:HARD`'),
  }),
  z
    .strictObject({
      kind: z.literal('signal-process'),
      pid: z.int().min(1).max(MAX_PID),
      program: line.min(1).max(MAX_PROGRAM_LENGTH),
      signal: z.enum(['TERM', 'KILL', 'CONT', 'HUP']),
    })
    .describe(
      'Signals any process that a query has shown, without rollback. TERM ends a stray process or tracer, or restarts ' +
        'one child. KILL only if TERM failed. For a main process, use `control-unit`',
    ),
  z.strictObject({ kind: z.literal('set-memory-limit'), bytes: z.int().min(1).max(MAX_MEMORY_BYTES) }),
  z.strictObject({
    kind: z.literal('network'),
    table: z.enum(NETWORK_TABLES),
    operation: z.enum(['add', 'delete']),
    entry: line.min(1),
  }),
  z.strictObject({
    kind: z.literal('set-interface'),
    device: z.string().regex(/^\w[\w.-]{0,14}$/, 'must be the name of an interface'),
    setting: z.enum(['mtu', 'state']),
    value: z.string().regex(/^(\d{2,5}|up|down)$/, 'must be an MTU, `up` or `down`'),
  }),
  z.strictObject({
    kind: z.literal('set-container'),
    property: line.regex(
      /^(NanoCpus|CpuQuota|PidsLimit|Network\.\w[\w.-]*)$/,
      'must be NanoCpus, CpuQuota, PidsLimit or Network.NAME',
    ),
    value: line.regex(/^\w[\w.-]*( \w[\w.-]*)*$/, 'must be a number, aliases or `none`'),
  }),
  z.strictObject({ kind: z.literal('set-sysctl'), name, value: line }),
  z.strictObject({
    kind: z.literal('mount'),
    path,
    operation: z.enum(['mount', 'unmount', 'remount']),
    options: z
      .string()
      .regex(/^\w[\w=,.%-]{0,127}$/, 'must be mount options, such as `rw`')
      .optional(),
  }),
  z.strictObject({ kind: z.literal('set-service-setting'), name, value: oneLine(MAX_EDIT_LENGTH) }),
  z.strictObject({ kind: z.literal('admin-call'), name }),
  z.strictObject({ kind: z.literal('run-operation'), name }),
  z.strictObject({
    kind: z.literal('run-statement'),
    statement: oneLine(MAX_STATEMENT_LENGTH).min(1),
    database: z
      .string()
      .refine((value) => DATABASE_NAME.test(value) || /^\{\{\w+\}\}$/.test(value), 'must be the name of a database')
      .optional(),
  }),
  z.strictObject({
    kind: z.literal('restore-object'),
    object,
    fields: z.array(line.min(1)).max(MAX_FIELDS).optional(),
  }),
  z.strictObject({ kind: z.literal('patch-object'), object, edits: z.array(fieldEdit).min(1).max(MAX_EDITS) }),
  z.strictObject({ kind: z.literal('scale'), object, replicas: z.int().min(0).max(MAX_REPLICAS) }),
  z.strictObject({ kind: z.literal('restart-rollout'), object }),
]) satisfies z.ZodType<Change>;
