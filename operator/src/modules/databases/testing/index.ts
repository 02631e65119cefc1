export { asnDatabase, countryDatabase, encodeValue, pointerTo, type Value, writeDatabase } from "./write-database.ts";
