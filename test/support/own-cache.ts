// Mocha loads this file before the tests.
import { useOwnCache } from "./cache-folders.ts";
import "./cdk8s-folders.ts";

useOwnCache();
