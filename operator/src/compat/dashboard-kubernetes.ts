export {
  /** @deprecated */ connectToDashboard,
  /** @deprecated */ createDashboardServer,
  /** @deprecated */ type DashboardClient,
  /** @deprecated */ type DashboardServer,
  /** @deprecated */ serveOnLoopback,
} from "../inspect/dashboard/kubernetes/index.ts";
