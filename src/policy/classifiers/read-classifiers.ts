import type { CommandClassifier } from '../classifier.js';
import { FILE_READERS } from '../readers/files.js';
import { FIND_CLASSIFIER } from '../readers/find.js';
import { NETWORK_CLASSIFIERS, NETWORK_READERS } from '../readers/network.js';
import { buildProgramClassifiers } from '../readers/reader.js';
import { SERVICE_CLASSIFIERS } from '../readers/services.js';
import { SYSTEM_READERS } from '../readers/system.js';

/** Classifiers for programs that are read-only for any subject. */
export const READ_CLASSIFIERS: readonly CommandClassifier[] = [
  ...buildProgramClassifiers({ ...FILE_READERS, ...SYSTEM_READERS, ...NETWORK_READERS }),
  FIND_CLASSIFIER,
  ...NETWORK_CLASSIFIERS,
  ...SERVICE_CLASSIFIERS,
];
