import { findOffsetAfterValue, getGoKind } from '../go-json.js';
import type { StoreLabel, StoreLimit } from '../model.js';
import { formatStrconvError, inputError, json, type PdResponse } from '../responses/response.js';
import { storeNotFound } from '../responses/stores.js';
import type { RouteOutcome, RouteRequest } from '../route.js';
import type { Command } from '../state.js';
import type { PdView } from '../view.js';
import {
  type BodyParseResult,
  buildTypeErrorResponse,
  type JsonObject,
  parseJsonBody,
  parseObjectBody,
} from './body.js';

/** Valid formats of label keys and values (PD: `config.ValidateLabels`). */
const KEY_FORMAT = '^[$]?[A-Za-z0-9]([-A-Za-z0-9_./]*[A-Za-z0-9])?$';
const VALUE_FORMAT = '^[-A-Za-z0-9_./]*$';

/**
 * Handles `POST /store/{id}/label[?force]`. Merges the labels, or replaces all of them with `force`. Tombstone stores
 * can also be labelled.
 */
export function setStoreLabels(view: PdView, id: string, { body, query }: RouteRequest): RouteOutcome {
  return withId(id, () => {
    const read = parseLabels(body);
    if (!read.ok) return read.answer;
    const store = view.state.stores[Number(id)];
    if (store === undefined) return invalidStoreId(id);
    const newKeys = new Set(read.value.map(({ key }) => key));
    const kept = query.has('force') ? [] : store.labels.filter(({ key }) => !newKeys.has(key));
    const change = { labels: [...kept, ...read.value] };
    return {
      commands: [{ kind: 'change-store', storeId: store.id, change }],
      answer: json("The store's label is updated."),
    };
  });
}

/** Handles `DELETE /store/{id}/label`. The body is the label key as a JSON string. */
export function removeStoreLabel(view: PdView, id: string, { body }: RouteRequest): RouteOutcome {
  return withId(id, () => {
    const read = parseJsonBody(body);
    if (!read.ok) return read.answer;
    const key = read.value;
    if (typeof key !== 'string')
      return buildTypeErrorResponse({ got: getGoKind(key), goType: 'string', offset: body.length });
    const store = view.state.stores[Number(id)];
    if (store === undefined) return invalidStoreId(id);
    const labels = store.labels.filter((label) => label.key !== key);
    if (labels.length === store.labels.length) return json(`the label key ${key} does not exist`, 500);
    return {
      commands: [{ kind: 'change-store', storeId: store.id, change: { labels } }],
      answer: json(`The label ${key} is deleted for store ${id}.`),
    };
  });
}

/** Handles `POST /store/{id}/weight`. Both weights are required and must be at least 0. */
export function setStoreWeight(view: PdView, id: string, { body }: RouteRequest): RouteOutcome {
  return withId(id, () => {
    const read = parseObjectBody(body);
    if (!read.ok) return read.answer;
    const { leader, region } = read.value;
    if (leader === undefined) return json('leader weight unset', 400);
    if (region === undefined) return json('region weight unset', 400);
    if (!isValidWeight(leader)) return json('bad format leader weight', 400);
    if (!isValidWeight(region)) return json('bad format region weight', 400);
    if (view.state.stores[Number(id)] === undefined) return storeNotFound(id, 500);
    return {
      commands: [{ kind: 'weigh-store', storeId: Number(id), weight: { leader, region } }],
      answer: json("The store's weight is updated."),
    };
  });
}

/** Handles `POST /store/{id}/limit`. If the type is omitted, sets both the add-peer and remove-peer limits. */
export function setStoreLimit(view: PdView, id: string, { body }: RouteRequest): RouteOutcome {
  return withId(id, () => {
    const read = parseLimit(body);
    if (!read.ok) return read.answer;
    if (view.state.stores[Number(id)] === undefined) return storeNotFound(id, 500);
    return {
      commands: [{ kind: 'limit-store', storeId: Number(id), limit: read.value }],
      answer: json("The store's limit is updated."),
    };
  });
}

/** Handles `POST /stores/limit`, which applies to every store that is not Tombstone. */
export function setAllStoreLimits({ state }: PdView, { body }: RouteRequest): RouteOutcome {
  const read = parseLimit(body);
  if (!read.ok) return read.answer;
  const living = Object.values(state.stores).filter((store) => store.state !== 'Tombstone');
  return {
    commands: living.map(({ id }): Command => ({ kind: 'limit-store', storeId: id, limit: read.value })),
    answer: json('Set store limit successfully.'),
  };
}

function parseLabels(body: string): BodyParseResult<readonly StoreLabel[]> {
  const read = parseObjectBody(body, 'map[string]string');
  if (!read.ok) return read;
  const entries = Object.entries(read.value);
  for (const [key, value] of entries) {
    if (typeof value !== 'string') {
      const answer = buildTypeErrorResponse({
        got: getGoKind(value),
        goType: 'string',
        offset: findOffsetAfterValue(body, key),
      });
      return { ok: false, answer };
    }
    const fault = validateLabelFormat(key, KEY_FORMAT) ?? validateLabelFormat(value, VALUE_FORMAT);
    if (fault !== null) return { ok: false, answer: inputError(fault) };
  }
  return { ok: true, value: entries.map(([key, value]) => ({ key, value: String(value) })) };
}

function validateLabelFormat(text: string, format: string): string | null {
  return new RegExp(format).test(text) ? null : `${text} does not match format ${JSON.stringify(format)}`;
}

function parseLimit(body: string): BodyParseResult<Partial<StoreLimit>> {
  const read = parseObjectBody(body);
  if (!read.ok) return read;
  const fault = validateLimit(read.value);
  if (fault !== null) return { ok: false, answer: json(fault, 400) };
  const rate = Number(read.value.rate);
  const { type } = read.value;
  return {
    ok: true,
    value: {
      ...(type === 'remove-peer' ? {} : { 'add-peer': rate }),
      ...(type === 'add-peer' ? {} : { 'remove-peer': rate }),
    },
  };
}

function validateLimit({ rate, type }: JsonObject): string | null {
  if (rate === undefined) return 'rate unset';
  if (typeof rate !== 'number' || rate <= 0) return 'invalid rate which should be larger than 0';
  return type === undefined || type === 'add-peer' || type === 'remove-peer' ? null : 'unknown type';
}

function isValidWeight(value: unknown): value is number {
  return typeof value === 'number' && value >= 0;
}

function invalidStoreId(id: string): PdResponse {
  return json(`[PD:cluster:ErrInvalidStoreID]invalid store id ${id}, not found`, 500);
}

function withId(id: string, act: () => RouteOutcome): RouteOutcome {
  return /^\d+$/.test(id) ? act() : inputError(formatStrconvError('ParseUint', id));
}
