import { writeFile } from "node:fs/promises";
import { until } from "../support/wait.ts";
import { freePort } from "../support/free-port.ts";
import { type Application, type Check, withoutLogin } from "./application.ts";
import { openWay } from "./machine.ts";
import { condaProgram, python, script, shell } from "./programs.ts";

const keys = { accessKey: "tester", secretKey: "only-for-this-test" };
const environment = { ACCESS_KEY: keys.accessKey, SECRET_KEY: keys.secretKey, AWS_EC2_METADATA_DISABLED: "true" };

const boto3 =
  (check: string): Check =>
  async ({ run }) =>
    run([await python(), script("s3_client.py"), check], environment);

const rclone =
  (lines: string): Check =>
  async ({ origin, run }) =>
    run(shell(lines), {
      ...environment,
      rclone: await condaProgram("rclone"),
      RCLONE_S3_PROVIDER: "SeaweedFS",
      RCLONE_S3_ENDPOINT: origin,
      RCLONE_S3_ENV_AUTH: "false",
      RCLONE_S3_ACCESS_KEY_ID: keys.accessKey,
      RCLONE_S3_SECRET_ACCESS_KEY: keys.secretKey,
      RCLONE_RETRIES: "1",
      RCLONE_LOW_LEVEL_RETRIES: "1",
    });

const oddKeys = "boto3 stores keys with repeated slashes";

export const s3: Application = {
  name: "S3: SeaweedFS, with boto3 and rclone",
  start: async ({ folder, port, serve }) => {
    await python();
    await writeFile(
      `${folder}/s3.json`,
      JSON.stringify({ identities: [{ name: "tester", credentials: [keys], actions: ["Admin"] }] }),
    );
    const master = await freePort();
    const ports = [
      "s3.port.grpc",
      "master.port.grpc",
      ...["volume", "filer"].flatMap((part) => [`${part}.port`, `${part}.port.grpc`]),
    ];
    await serve(
      [
        await condaProgram("weed"),
        "server",
        "-dir=.",
        "-ip=127.0.0.1",
        "-ip.bind=127.0.0.1",
        `-master.port=${master}`,
        "-master.telemetry=false",
        "-master.volumeSizeLimitMB=64",
        "-volume.max=1000",
        "-volume.preStopSeconds=0",
        "-s3",
        "-s3.config=s3.json",
        `-s3.port=${port}`,
        "-s3.port.iceberg=0",
        ...(await Promise.all(ports.map(async (flag) => `-${flag}=${await freePort()}`))),
      ],
      environment,
    );
    // The port for S3 opens before the master knows of any storage.
    await until(async () => (await fetch(`http://127.0.0.1:${master}/dir/assign`)).ok, 120_000);
    // SeaweedFS 4.18 may fail its first upload in parts, also without a gateway.
    const upload = async () => boto3("parts")(await openWay({ folder, port, serve }, `http://127.0.0.1:${port}`));
    await until(
      () =>
        upload().then(
          () => true,
          () => false,
        ),
      120_000,
    );
  },
  cure: {
    text: "its own login; `paths.repeatedSlashes: KeepUnchanged` for keys with `//`; `clients.expectContinue: Backend` if the server refuses uploads without reading them, as MinIO does",
    patches: {
      ...withoutLogin,
      "MeshConfig/web": { paths: { repeatedSlashes: "KeepUnchanged" }, clients: { expectContinue: "Backend" } },
    },
  },
  failsBehindPlainRoute: [oddKeys],
  checks: {
    "boto3 transfers 20 MB in parts": boto3("parts"),
    "boto3 stores keys with backslashes, spaces and umlauts": boto3("escaped_keys"),
    [oddKeys]: boto3("repeated_slashes"),
    "a presigned URL answers 304 to its ETag": boto3("presigned"),
    "boto3 learns why its upload is refused": boto3("refused"),
    "rclone syncs, moves and verifies files": rclone(`
      mkdir own; seq 100000 > own/a.txt; seq 500 > 'own/b +ü.json'
      $rclone sync own :s3:$ID; $rclone moveto :s3:$ID/a.txt :s3:$ID/c.txt; mv own/a.txt own/c.txt
      $rclone sync :s3:$ID copy; diff -r own copy`),
  },
};
