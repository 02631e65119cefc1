// Random filters for the tests of the laws. They are the features of `features.ts`, so a new filter joins by itself.
import type { Dice, Feature } from "./features.ts";
import { type Attached, type Filter, type Place, places } from "./law-sites.ts";

export const ofListener = places.slice(0, 3);
export const ofRoute = places.slice(4);
export const ofRule = places.slice(4, 8);

/** Where the docs allow a filter, if not everywhere. A filter at a wrong place only wastes its input. */
const homes: readonly (readonly [name: RegExp, places: readonly Place[]])[] = [
  [/^backendCredential$/, ["Service"]],
  [/^(?:directResponse|idleTimeout|pathRewrite)$/, ofRule],
  [/^(?:errorPages|ip_tagging|json_to_metadata)$/, [...ofListener, ...ofRule]],
];

/** They need what the test's Gateway lacks: a database, a module, or an identity provider. */
const unservable = /^(?:geoIP|moduleOverride|oidc)$/;

export const anyFilter = /./;

export type Drawer = Dice & {
  /** An HTTPFilter or a filter of the Gateway API whose feature has such a name. */
  readonly filter: (names: RegExp, among?: readonly Place[]) => Attached;
  /** The same, but always an HTTPFilter, which gets the fields `more` too. */
  readonly httpFilter: (names: RegExp, among?: readonly Place[], more?: object) => Attached;
  /** Up to `most` filters, of any kind that `except` does not match. */
  readonly some: (most: number, among?: readonly Place[], except?: RegExp) => readonly Attached[];
};

/** A drawer for one input. No two of its filters name the same header, so none undoes what another has set. */
export function drawerOf(features: readonly Feature[], dice: Dice): Drawer {
  let count = 0;
  function draw(accepts: (feature: Feature) => boolean, among: readonly Place[] = places): Attached {
    const placesOf = ({ name, of }: Feature): readonly Place[] => {
      const own = of === "filter" ? places.slice(7) : (homes.find(([names]) => names.test(name))?.[1] ?? places);
      return among.filter((place) => own.includes(place));
    };
    const feature = dice.pick(
      features.filter(
        (each) => /filter$/i.test(each.of) && !unservable.test(each.name) && accepts(each) && placesOf(each).length > 0,
      ),
    );
    const text = JSON.stringify(feature.draw(dice)).replaceAll(/x-(?:sample|added|user)/g, `$&-${count++}`);
    const filter: Filter = { [feature.of === "filter" ? "entry" : "spec"]: JSON.parse(text) };
    return { ...filter, at: dice.pick(placesOf(feature)) };
  }
  return {
    ...dice,
    filter: (names, among) => draw(({ name }) => names.test(name), among),
    httpFilter: (names, among, more) => {
      const { at, spec } = draw(({ name, of }) => of === "HTTPFilter" && names.test(name), among);
      return { at, spec: { ...spec, ...more } };
    },
    some: (most, among, except) =>
      Array.from({ length: dice.pick([1, most, most]) }, () => draw(({ name }) => !except?.test(name), among)),
  };
}
