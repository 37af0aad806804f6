/**
 * Medic's own folder inside the "view", its private mount of a container's files (see enter-script.ts). The folder does
 * not exist in the container itself.
 */
const OWN_FOLDER = '/.medic';

/** Paths inside the "view", Medic's private mount of a container's files. */
export const VIEW = {
  folder: OWN_FOLDER,
  journal: `${OWN_FOLDER}/journal`,
  /** Contains the PID of the container's main process, as the machine sees it. Missing if the container is stopped. */
  pidFile: `${OWN_FOLDER}/pid`,
  /**
   * A file that lists the container paths visible in Medic's mount of the container, one per line. Includes `/` if the
   * image could be mounted.
   */
  shownFile: `${OWN_FOLDER}/shown`,
} as const;

/** The folder on the Docker or Podman machine where Medic records the steps that it ran, by container name. */
export const STATE_FOLDER = '/var/lib/medic-containers';

/**
 * Directories of the Docker or Podman machine that replace the container's own directories in Medic's private mount of
 * the container's files. Medic runs the machine's programs inside that mount, and those programs need these
 * directories.
 */
export const MACHINE_FOLDERS = [
  ...['bin', 'sbin', 'lib', 'lib64'].flatMap((name) => [`/${name}`, `/usr/${name}`]),
  '/usr/libexec',
  '/etc/alternatives',
];

/**
 * Files that Medic hides when it mounts a container's file system. Medic runs the host's programs inside that mount,
 * and these files would change which libraries those programs load.
 */
export const MASKED_FILES = ['/etc/ld.so.preload', '/etc/ld.so.cache', '/etc/nsswitch.conf', '/etc/sudo.conf'];

/**
 * A bash `case` pattern for the paths at which Medic's mount of a container shows something other than the container's
 * own files.
 */
export const NOT_SHOWN_PATTERN = [
  ...[...MACHINE_FOLDERS, '/proc', '/sys', '/dev', OWN_FOLDER].flatMap((folder) => [folder, `${folder}/*`]),
  ...MASKED_FILES,
].join(' | ');
