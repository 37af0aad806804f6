import { connectAnyLab } from '../../lab/connect.js';
import type { Lab } from '../../lab/labd/client.js';
import { openOwnLab } from '../own-lab.js';
import type { ChaosLab, Fault } from '../protocol.js';

export type TikvLab = ChaosLab<Lab>;
export type TikvFault<Detail> = Fault<Detail, Lab>;

/** Opens a TiKV lab. Throws the same errors as `openOwnLab`. */
export const openTikvLab = (dir: string): Promise<TikvLab> => openOwnLab(dir, connectAnyLab);
