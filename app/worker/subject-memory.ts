import { MedicError } from '../../src/domain/errors.js';
import { objectsOf } from '../../src/evidence/home.js';
import type { Memory } from '../../src/subject/type.js';

/** One JSON value that a home keeps, for all workers that share its store. `name`: like `subjects/prod.json`. Throws `MEDIC_STORE_UNREACHABLE`. */
export function keptIn(home: string, name: string): Memory {
  const objects = objectsOf(home);
  return {
    async read() {
      try {
        return JSON.parse(String(await objects.read(name)));
      } catch (error) {
        // What all workers share is only out of reach, and must not be begun anew.
        if (error instanceof MedicError) throw error;
        return null;
      }
    },
    write: (value) => objects.write(name, `${JSON.stringify(value, null, 2)}\n`),
  };
}
