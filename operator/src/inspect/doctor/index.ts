export { type DoctorReport, runDoctorChecks } from "./examine.ts";
export { formatDoctorReport, formatDoctorSummary } from "./examine.ts";
