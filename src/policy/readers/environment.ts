import type { ParsedArguments } from '../shell/options.js';
import type { Finding } from './reader.js';

/*
 * Service managers and container tools print a process's environment among its other settings. Any variable may hold a
 * secret, whatever its name, and an output template can print a value without its name. These commands are therefore
 * reads only if they ask for other fields.
 */

const askFor = (form: string): Finding => ({
  ask: `the command may print environment variables, which may contain secrets; to read without approval, ${form}`,
});

const getValues = ({ given }: ParsedArguments, names: RegExp): readonly string[] =>
  given.flatMap(({ name, value }) => (names.test(name) ? [value ?? ''] : []));

export function checkUnitProperties(options: ParsedArguments): Finding {
  const properties = getValues(options, /^(p|property)$/);
  const showsAll = options.operands[0]?.text === 'show' && properties.length === 0;
  return showsAll || properties.some((text) => /environ|credential/i.test(text))
    ? askFor('name other properties, as in `systemctl show UNIT -p ActiveState,ExecStart`')
    : 'reads';
}

/** A field of a container or image that holds no environment variables or arguments. */
const PUBLIC_CONTAINER_FIELD =
  /^\.(?!(Config|ContainerConfig|Args|Spec|info|Env)\b)\w|^\.Config\.(Image|User|Hostname|WorkingDir|ExposedPorts|Volumes|Labels|Stop\w+)\b/;

export function checkInspectFormat(options: ParsedArguments): Finding {
  const formats = getValues(options, /^(f|format|o|output)$/);
  return formats.length > 0 && formats.every(isPublicTemplate)
    ? 'reads'
    : askFor(
        "name other fields, as in `docker inspect -f '{{json .State}} {{json .HostConfig}} {{json .Mounts}} {{json .NetworkSettings}}' NAME`",
      );
}

function isPublicTemplate(template: string): boolean {
  // Inside a range, the dot is an element of the field. Elsewhere it is the whole object.
  const outer = template.replace(/(\{\{-? *range [^{}]*\}\})(?:(?!\{\{-? *(?:else|end)\b).)*/gs, '$1');
  const actions = outer.match(/\{\{.*?\}\}/gs) ?? [];
  const fields = actions.flatMap((action) => action.replace(/"[^"]*"/g, '').match(/(?<![\w.])\.[\w.]*/g) ?? []);
  return actions.length > 0 && !/\$(?!\w)/.test(template) && fields.every((one) => PUBLIC_CONTAINER_FIELD.test(one));
}

/** `top` passes the words after the container's name to `ps`, whose option `e` adds the environment. */
export function checkTopArguments({ operands }: ParsedArguments): Finding {
  const words = operands.slice(2).map(({ text }) => text);
  const isColumnList = (at: number) => words[at - 1]?.endsWith('o') || PODMAN_COLUMN.test(words[at] ?? '');
  return words.some((word, at) => (isColumnList(at) ? /environ/ : /e/).test(word))
    ? askFor('name the columns, as in `docker top NAME axo pid,etime,args`')
    : 'reads';
}

/** Podman also takes the names of columns as separate words. */
const PODMAN_COLUMN = /^(h?user|[es]?time|state|label|nice|seccomp|capeff)$/;

/** Kubernetes resource types that have no pod template or free-form data. */
const PUBLIC_RESOURCE =
  /^(no|nodes?|ns|namespaces?|ev|events?|svc|services?|ep|endpoints|endpointslices?|pvc?|persistentvolume(claim)?s?|sc|storageclass(es)?|pdb|poddisruptionbudgets?|hpa|ing|ingress(es)?|netpol|networkpolic(y|ies)|(resource)?quotas?|limitranges?|leases?)$/;

/** A JSONPath, without its subscripts, that leads to no environment variable. */
const PUBLIC_PATH =
  /^(\.items)?(\.status\b|\.metadata\.(?!annotations|managedFields)\w|\.spec\.(nodeName|replicas|nodeSelector|affinity|tolerations|volumes)\b|\.spec\.[\w.]*\.(name|image|resources|ports)(\.|$))/;

const ASK_FOR_KUBERNETES_FIELDS = askFor(
  "name other fields, as in `kubectl get pod NAME -o jsonpath='{.status}'`, or use `kubectl events --for pod/NAME`",
);

/** `describe` has no choice of fields, and prints the literal values of a pod template and a ConfigMap's data. */
export function checkKubernetesOutput(options: ParsedArguments): Finding {
  const [verb, first, ...rest] = options.operands.map(({ text }) => text);
  const types = first?.includes('/') ? [first, ...rest].map((name) => name.replace(/\/.*/, '')) : first?.split(',');
  if (verb === 'events' || verb === 'top' || types?.every((type) => PUBLIC_RESOURCE.test(type))) return 'reads';
  return verb === 'describe' ? ASK_FOR_KUBERNETES_FIELDS : checkKubernetesFormat(options);
}

export const checkKubernetesFormat = (options: ParsedArguments): Finding =>
  getValues(options, /^(o|output)$/).every(isPublicOutput) ? 'reads' : ASK_FOR_KUBERNETES_FIELDS;

function isPublicOutput(format: string): boolean {
  const [, kind, fields = ''] = /^=?([\w-]*)=?(.*)$/s.exec(format) ?? [];
  if (kind === 'wide' || kind === 'name') return true;
  const plain = fields.replace(/\{range \.items\[\*\]\}|\{end\}|\{"[^"]*"\}|\[(\*|\d+)\]/g, '');
  const paths =
    kind === 'jsonpath'
      ? [...plain.matchAll(/\{(.*?)\}/gs)].map(([, path = '']) => path)
      : plain.split(',').map((column) => column.replace(/^[^:]*:/, ''));
  return (
    (kind === 'jsonpath' || kind === 'custom-columns') &&
    paths.length > 0 &&
    paths.every((path) => !/\.\.|\benv\b/.test(path) && PUBLIC_PATH.test(path))
  );
}
