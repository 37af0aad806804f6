import { readFileSync } from 'node:fs';
import type { Recording } from '../../../../bench/lab/sequences/rows.js';

const file = (folder: string, fault: string) =>
  new URL(`../../../../tests/fixtures/${folder}/${fault}.json`, import.meta.url);
const read = (url: URL) => JSON.parse(readFileSync(url, 'utf8')) as Recording;

/** Reads the recording of a real cluster during a fault. */
export const readRows = (fault: string): Recording => read(file('tikv-fault-rows', fault));

/** Reads the recording of the simulator during a fault. */
export const readLabRows = (fault: string): Recording => read(file('lab-fault-rows', fault));
