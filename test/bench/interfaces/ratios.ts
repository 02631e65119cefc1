// The ratios of CPU that the interfaces aim at. Each compares two figures of one run.
import type { InterfaceName } from "./list.ts";

/** The CPU of an interface at a number of routes, if it was measured. */
export type CpuOf = (name: InterfaceName, routes: number, isOfLastRelease?: boolean) => number | undefined;

type Ratio = { readonly of: string; readonly ratio: number; readonly target: number };

export function ratiosOf(cpuOf: CpuOf, names: readonly InterfaceName[], sizes: readonly number[]): readonly Ratio[] {
  const ratio = (of: string, target: number, dividend?: number, divisor?: number): readonly Ratio[] =>
    dividend === undefined || divisor === undefined ? [] : [{ of, ratio: dividend / divisor, target }];
  const toLastRelease = (name: InterfaceName, routes: number) =>
    ratio(`${name} at ${routes} routes ÷ the last release`, 0.6, cpuOf(name, routes), cpuOf(name, routes, true));
  const between = (name: InterfaceName, other: InterfaceName, routes: number, target: number) =>
    ratio(`${name} ÷ ${other}, at ${routes} routes`, target, cpuOf(name, routes), cpuOf(other, routes));
  const [large = 0, smaller = 0] = sizes.toSorted((one, other) => other - one);
  return [
    ...between("synthesis", "check-of-synthesis", 5000, 2),
    ...between("synthesis-and-assertions", "synthesis", 500, 1.5),
    ...toLastRelease("check", 5),
    ...toLastRelease("explain", 5000),
    ...toLastRelease("to-typescript", 5000),
    ...names.flatMap((name) =>
      ratio(`${name} at ${large} routes ÷ at ${smaller}`, large / smaller, cpuOf(name, large), cpuOf(name, smaller)),
    ),
  ];
}
