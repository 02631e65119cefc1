// Keeps the released import path `dashboard/kubernetes` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ connectToDashboard,
  /** @deprecated */ createDashboardServer,
  /** @deprecated */ type DashboardClient,
  /** @deprecated */ type DashboardServer,
  /** @deprecated */ serveOnLoopback,
} from "../inspect/dashboard/kubernetes/index.ts";
