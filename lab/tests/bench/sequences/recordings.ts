import { readFileSync } from 'node:fs';
import type { Recording } from '../../../../bench/lab/sequences/rows.js';

const getFixtureUrl = (folder: string, fault: string) =>
  new URL(`../../../../tests/fixtures/${folder}/${fault}.json`, import.meta.url);
const readRecording = (url: URL) => JSON.parse(readFileSync(url, 'utf8')) as Recording;

/** Reads the recording of a real cluster during a fault. */
export const readRows = (fault: string): Recording => readRecording(getFixtureUrl('tikv-fault-rows', fault));

/** Reads the recording of the simulator during a fault. */
export const readLabRows = (fault: string): Recording => readRecording(getFixtureUrl('lab-fault-rows', fault));
