// Fills a new cluster with the production workload.
import { askUntil, isOk } from "../cluster/asking.ts";
import { objectPath } from "../cluster/cluster-writer.ts";
import { type KubernetesObject, routeName } from "../cluster/objects.ts";
import { until } from "../cluster/program.ts";
import { seedObjects, untilCached } from "../cluster/seed.ts";
import type { Session } from "../cluster/session.ts";
import { commonObjects, withSpec } from "./example.ts";
import { askAsUser, verifyLimit } from "./requests.ts";
import { application, filteredEvery, setupOf } from "./setups.ts";

/** The applications that are created through the API server: one with filters, and one without. */
const models = [0, 1];

export const untilServed = (index: number) =>
  askUntil(routeName(index), isOk, () => true, { client: askAsUser, withinMs: 900_000, everyMs: 20 });

/** The implementation writes the statuses of the models, and the others get copies. Afterwards neither it nor Envoy runs. */
export async function populate(session: Session, routes: number): Promise<void> {
  const { side, writer, watch } = session;
  await install(session);
  await session.startSide();
  await session.startEnvoy();
  for (const index of models) await untilServed(index);
  await verifyLimit(session, routeName(1));
  await until("all routes have a status", () => watch.withStatus() === watch.routes());
  await session.quiet();
  await session.stopSide();
  await session.stopEnvoy();
  watch.close();

  const statusOf = async (object: KubernetesObject) =>
    JSON.stringify({ status: ((await writer.read(objectPath(object))) as KubernetesObject)["status"] });
  const statuses = await Promise.all(models.map((index) => Promise.all(application(side, index).map(statusOf))));
  const copies: KubernetesObject[] = [];
  for (let index = models.length; index < routes; index++) {
    const model = index % filteredEvery === 0 ? 0 : 1;
    for (const [at, object] of application(side, index).entries()) {
      const status = statuses[model]?.[at]?.replaceAll(routeName(model), routeName(index));
      copies.push({ ...object, ...JSON.parse(status ?? "{}") });
    }
  }
  await seedObjects(copies);
  const lastOfKinds = new Map(copies.map((object) => [object.kind, object]));
  for (const last of lastOfKinds.values()) await untilCached(writer, last);
}

/** Replaces the plain Gateway that a session starts with. */
async function install({ side, writer }: Session): Promise<void> {
  const { parameters, gateway, policies } = setupOf(side);
  const replaced = [...(parameters ? [parameters] : []), withSpec(gateway, { gatewayClassName: side.className })];
  for (const object of replaced) await writer.remove(object);
  const applications = models.flatMap((index) => application(side, index));
  for (const object of [...replaced, ...commonObjects, ...policies, ...applications]) await writer.create(object);
}
