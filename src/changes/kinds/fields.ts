import { z } from 'zod';

/** The schemas of fields that several kinds of change have. */

const MAX_PATH_LENGTH = 512;
const MAX_LINE_LENGTH = 512;
export const MAX_EDIT_LENGTH = 4_096;
export const MAX_EDITS = 10;

export const oneLine = (maxLength: number) =>
  z
    .string()
    .max(maxLength)
    .refine((value) => !/[\p{Cc}\p{Cf}]/u.test(value), 'must be one line without control characters');

export const line = oneLine(MAX_LINE_LENGTH);

export const text = (maxLength: number) =>
  z
    .string()
    .max(maxLength)
    .refine(
      (value) => !/[^\P{Cc}\t\r\n]|\p{Cf}/u.test(value),
      'must have no control characters except tabs and line breaks',
    );

const isNormalPath = (value: string): boolean =>
  value === '/' || (/^(\/[^/]+)+$/.test(value) && !/\/\.\.?(\/|$)/.test(value));

export const path = line
  .max(MAX_PATH_LENGTH)
  .refine(isNormalPath, 'must be an absolute path without `.`, `..`, `//` or a final `/`');

export const owner = z.string().regex(/^\w[\w.-]{0,31}:\w[\w.-]{0,31}$/, 'must be `user:group`');
export const mode = z.string().regex(/^[0-7]{3,4}$/, 'must be octal, such as `0644`');
export const name = z.string().regex(/^\w[\w.-]{0,127}$/, 'must have only letters, digits, `_`, `.` and `-`');

export const edit = z
  .strictObject({ old: text(MAX_EDIT_LENGTH), new: text(MAX_EDIT_LENGTH) })
  .refine((value) => value.old !== value.new, '`old` and `new` must differ');

/** Pads an octal mode to four digits, which is the format in which the scripts report a file's mode. */
export const padMode = (mode: string): string => mode.padStart(4, '0');
