// The applications that only `npm run test:apps` installs and runs.
import { describeApplications } from "./compare.ts";
import { django } from "./django.ts";
import { etcd } from "./etcd.ts";
import { jupyter } from "./jupyter.ts";
import { mcp, socketIo, wordpress } from "./node-servers.ts";
import { rabbitmq } from "./rabbitmq.ts";
import { s3 } from "./s3.ts";

describeApplications("real applications from conda-forge, PyPI and npm", [
  s3,
  etcd,
  socketIo,
  mcp,
  django,
  jupyter,
  rabbitmq,
  wordpress,
]);
