/** A file by which somebody changed lately how systemd runs a unit; without it the unit is run as before. Plain data: pictures hold it. */
export interface ChangedSetting {
  /** `tikv-20160` */
  readonly unit: string;
  /** `/etc/systemd/system/tikv-20160.service.d/limits.conf` */
  readonly path: string;
  /** `LimitNOFILE=20` */
  readonly lines: readonly string[];
}

const FOLDERS = ['/etc/systemd/system', '/run/systemd/system'];

/** Files that changed within an hour, then what stands in all of them. */
export const ASK_SETTINGS = `find ${FOLDERS.join(' ')} -path '*.service.d/*.conf' -mmin -60; grep -Hs = ${FOLDERS.map(
  (folder) => `${folder}/*.service.d/*.conf`,
).join(' ')}`;

/** Words without signs of a shell: the path becomes part of a command line as it stands. */
const FILE = /^(\/(?:etc|run)\/systemd\/system\/([\w@.-]+)\.service\.d\/[\w@.-]+\.conf)$/gm;
const MOST_LINES = 5;

/** In what `ASK_SETTINGS` printed. */
export const settingsIn = (output: string): readonly ChangedSetting[] =>
  [...output.matchAll(FILE)].map(([, path = '', unit = '']) => {
    const own = output.split('\n').filter((line) => line.startsWith(`${path}:`));
    return { unit, path, lines: own.slice(0, MOST_LINES).map((line) => line.slice(path.length + 1).trim()) };
  });

export const RELOAD = 'systemctl daemon-reload';
