// The applications of the gate. `npm run test:apps` runs the others too.
import { git, webdav } from "./apache.ts";
import { describeApplications } from "./compare.ts";

describeApplications("real applications from Debian", [git, webdav]);
