/** About what /etc has on a Debian server with a few services. */
export const USUAL_FILES = 800;

const PER_FOLDER = 10;

export const getConfigPath = (at: number): string =>
  `/etc/package-${1_000 + Math.floor(at / PER_FOLDER)}/part-${at % PER_FOLDER}.conf`;

/** About 2 KB, half of it comments. The files are about equally long and all different, so that no cache helps. */
export const buildConfigText = (at: number): string =>
  Array.from(
    { length: 30 },
    (_, line) => `# Sets the size of pool ${line} of part ${10_000 + at}.\npool_${line}_size = ${(at * line) % 997}\n`,
  ).join('');
