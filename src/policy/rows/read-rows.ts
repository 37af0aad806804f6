import { FILE_READERS } from '../readers/files.js';
import { FIND_ROW } from '../readers/find.js';
import { NETWORK_READERS, NETWORK_VERBS } from '../readers/network.js';
import { rowsOf } from '../readers/reader.js';
import { SERVICE_ROWS } from '../readers/services.js';
import { SYSTEM_READERS } from '../readers/system.js';
import type { CommandRow } from '../row.js';

/** Classifiers for programs that are read-only for any subject. */
export const READ_ROWS: readonly CommandRow[] = [
  ...rowsOf({ ...FILE_READERS, ...SYSTEM_READERS, ...NETWORK_READERS }),
  FIND_ROW,
  ...NETWORK_VERBS,
  ...SERVICE_ROWS,
];
