/**
 * A recently changed systemd drop-in file. Removing the file makes the unit run as it did before. Plain data, because
 * it is stored in the cluster state.
 */
export interface ChangedSetting {
  readonly unit: string;
  /** The file's path, such as `/etc/systemd/system/tikv-20160.service.d/limits.conf`. */
  readonly path: string;
  /** The first few settings in the file, such as `LimitNOFILE=20`. */
  readonly lines: readonly string[];
}

const UNIT_FOLDERS = ['/etc/systemd/system', '/run/systemd/system'];

/** Command that lists the drop-in files changed in the last hour, then prints the settings in all drop-in files. */
export const DROP_IN_SETTINGS_COMMAND = `find ${UNIT_FOLDERS.join(' ')} -path '*.service.d/*.conf' -mmin -60; grep -Hs = ${UNIT_FOLDERS.map(
  (folder) => `${folder}/*.service.d/*.conf`,
).join(' ')}`;

/** Shell metacharacters are excluded, because the path is put into a command unquoted. */
const DROP_IN_PATH = /^(\/(?:etc|run)\/systemd\/system\/([\w@.-]+)\.service\.d\/[\w@.-]+\.conf)$/gm;
const MAX_LINES = 5;

export const parseChangedSettings = (output: string): readonly ChangedSetting[] =>
  [...output.matchAll(DROP_IN_PATH)].map(([, path = '', unit = '']) => {
    const own = output.split('\n').filter((line) => line.startsWith(`${path}:`));
    return { unit, path, lines: own.slice(0, MAX_LINES).map((line) => line.slice(path.length + 1).trim()) };
  });
