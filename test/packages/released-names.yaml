# The names that each import path of @gatewright/operator has had in a release. A release adds its new names; none is ever removed.
admission: [AdmissionServer, Registration, ReviewOutcome, Reviewer, configurationName, createAdmissionServer, createChainFilters, createExtensionRoots,
  createRegistration, createReviewer, createTrustedCredentials, serverNameIn, service]
ads: [AdsClient, AdsCounters, AdsServer, AdsServerOptions, Authorization, AuthorizeRequest, Call, CallHandlers, ConnectionEvent, Node, Peer, Protocol,
  Relay, RelayClient, Relayed, Resource, ResourceChange, ResourceType, TlsCredentials, TypeCounters, Verdict, awaitedFiles, createAdsServer,
  createGrpcServer, frameMessage, hasCode, hasGuard, hasNetworkModule, methodPaths, removeStaleSocket, resourceTypes, status, substitutedSuffix,
  unframeMessage, withStaleGuard]
ads/grpc: [Call, CallHandlers, FindFile, GrpcServer, Peer, TlsCredentials, TlsMaterial, allocateFrame, createGrpcServer, frameMessage, status,
  unframeMessage]
agent: [Agent, AgentOptions, startAgent]
check: [Channel, CheckOptions, Finding, Input, OutputFormat, ServedFiles, Verdict, arrange, channels, check, checkRunning, checkWithEnvoy,
  collectInputs, compareWithCluster, createDocument, formatFindings, kubernetesMinors, objectsIn, outputFormats,
  summarize]
check/formats: [FormatOptions, OutputFormat, formatFindings, outputFormats, summarize]
cli: [ExitCode, Io, exitCodes, processIo, runCli]
dashboard: [Attachment, BackendItem, CertificateItem, EnvoyItem, GatewayItem, Item, ListenerItem, ObjectName, ProblemItem, Rejection, RequestItem,
  RouteItem, Rule, RuleBackend, Traffic, TrafficItem, Update, createDashboard, createRecentRequests, createReporting, ownerOfFiles,
  serveOnLoopback]
dashboard/kubernetes: [DashboardClient, DashboardServer, connectToDashboard, createDashboardServer, serveOnLoopback]
delivery: [AgentOrders, ConversionCounters, Delivery, DeliveryOptions, ModuleRecord, ModuleReference, OperatorAccess, OrderFailure, Probes, Resolution,
  Resolve, Sighting, agentFeature, buildOf, cachePath, createConversionCounters, createDelivery, createModuleRelay, encodeReport, envoyVersionOf,
  getFromMirror, mirrorPrefix, moduleMetrics, ordersMethod, parseFailure, parseOrders, resolveModule, withProbes]
discovery: [Discovery, DiscoveryOptions, DiscoveryState, createDiscovery]
envoy: [AdminAddress, EnvoyProcess, EnvoyProcessOptions, EnvoyResolution, EnvoyState, Guard, ResolveEnvoyOptions, askAdmin, createGuard, envoyVersion,
  resolveEnvoy, startEnvoyProcess, validateConfig]
explain: [Ask, Backend, Branch, Case, CaseOptions, CaseResult, Criterion, Dependency, ExplainOptions, Explanation, Invalid, LocalResponse, Lost,
  ObjectExplanation, ObjectQuestion, Question, QuestionOptions, RequestExplanation, RequestQuestion, Served, Source, Step, Tables, agreesWithLog,
  expectationProblem, explain, formatExplanation, formatLine, formatResult, hostsNeededBy, isSameOutcome, parseCases, parseQuestion, readQuestion,
  runCase, sendRequest]
explain/kubernetes: [Snapshot, readSnapshot, standInsFor]
explain/replay: [Accepted, Arrival, CannotSay, Connection, Event, Headers, Outcome, Request, Routing, Sent, Weighted, acceptConnection, addHeader,
  arrive, compareHeaders, filterNameOf, findMismatch, followRoute, formatPercent, fractionOf, handlerOf, isGrpc, isUnsettled, readEndpoints,
  readListener, readRouteTable, readVirtualHost, selectRoute, withoutPort]
gatewayapi: [AttachmentView, DeclaredModule, DesiredCondition, DesiredStatus, ExtensionCheck, ExtensionPlans, ExtensionProblem, ExtensionSpec,
  FilterView, GatewayListener, GatewayView, InEffect, Inputs, ListenerView, ParentView, PlacedAddress, Placement, Problem, ProxyState, RankedRoute,
  Refusal, RouteKindName, RulesView, Settings, Standing, Subject, Translation, Unavailability, addressRequest, anyHost, assumedAddresses,
  comparePrecedence, compareSpecificity, contentOf, covers, createTranslation, dataRefsOf, decidingCriterion, declaredModules, describeProblem,
  disallowancesOf, extensionContent, hasChainScope, hasPortOf, hostsOwnedByOthers, judgeExtension, judgeFilter, judgeMeshConfig, listenersOfGateway,
  misdirected, ownerOf, ownerOfHost, parentKey, parseBackendKey, parseParentKey, parseQuarantineKey, parseRouteKey, problemsIn, proxyKeyOf,
  quarantineKey, routeKey, statusKey, widerHostnames, withInvalidObjects]
gatewayapi/attach: [AllowedNamespaces, GatewayListener, GroupKind, Labels, ServedHosts, allowedNamespacesOf, allowsNamespace, anyHost,
  compareSpecificity, covers, createAttachPoints, createAttachments, createListenerHosts, createNamespaceLabels, createServedHosts, hostsOwnedByOthers,
  intersectHostnames, isHttp, kindsOfProtocol, listenersOfGateway, normalizeHostname, ownerOfHost, widerHostnames]
gatewayapi/backends: [BackendReader, BackendTransport, BackendView, NamedClusters, backendKey, backendOfCallout, calloutCluster, clusterVariant,
  createBackendReader, createBackends, createClusters, hasPortOf, isUnverified, parseAppProtocol, parseBackendKey, parseVariant, presenting,
  serviceOfBackend, unverified, weightedClusterName, withRuleRetries]
gatewayapi/extensions: [ExtensionPlans, Extensions, createExtensionStatuses, createExtensions, extensionContent, judgeExtension,
  wantedModule]
gatewayapi/filters: [ClassFilters, FilterNeed, FilterTarget, RuleSetting, ServiceFilter, ServiceFilters, conflictProblem, createClassFilters,
  createFilterServers, createFilters, createServiceFilters, dataRefsOf, disallowance, filterNameOf, hasChainScope, isMeantToGuard, judgeFilter,
  misplacement, missingTarget, serverKeyOf, strangeTargets, targetsOf]
gatewayapi/filters/forms: [StatedForm, typedFormFields, typedForms]
gatewayapi/gateway: [AddressOutcome, BackendLimits, CertificateTables, OverlapsOf, TableFeatures, accessLogOf, addressOutcome, addressRequest,
  assumedAddresses, backendLimitsOf, createAdmissions, createBackendLimits, createCertificates, createClaims, createClientSettings, createClusterUses,
  createGatewayTls, createGateways, createListenerBackends, createListenerClusters, createListenerGroups, createListenerNeeds, createListenerSets,
  createListeners, createOverlaps, createOwnGateways, createParameters, createPorts, createProxies, createStatedListeners, createUnclaimedGateways,
  createWaitingGateways, indexFrontendAuthorities, indexListenerAuthorities, isDeniedCluster, listenerKeyOf, managerOf,
  rulesWithin]
gatewayapi/mesh: [FilteredPorts, MeshView, XMeshView, createCapturedListeners, createMesh, createMeshRoutes, createNodesGrants, createXMeshes,
  indexCapturedTables, withNodes]
gatewayapi/policies: [BackendTls, BackendTlsView, ServicePolicies, ServicePolicyView, clusterSettings, createBackendTls, createServicePolicies,
  indexPolicyAuthorities]
gatewayapi/refs: [GrantFrom, GrantTo, Grants, createGrants, refusalOf]
gatewayapi/routes: [RouteSide, RouteSources, RouteTables, Standing, TableFeatures, backendKeysOf, comparePrecedence, createLiveTables,
  createRouteClusters, createRouteSide, createRouteTables, createRules, createVirtualHosts, decidingCriterion, disallowancesOf, misdirected,
  rulesWhere]
gatewayapi/status: [createStatuses, statusKey, withInvalidObjects]
gatewayapi/trust: [Authorities, AuthorityProblem, AuthorityRef, Trust, authorityKey, bundleRefOf, createAuthorities, describeMissingPem, formProblem,
  readCertificates, secretText, strictPem]
identity: [ConnectingProxy, Identity, IdentityOptions, ObservedSecret, SecretDamage, SecretData, ServerCredentials, ServerMaterial, ageOf,
  authorizeProxy, certificatesIn, createAuthority, createIdentity, isIssuedBy, isProxy, isReplica, issueCertificate, lifetimeFrom,
  nodeClusterOf]
import: [ImportError, Report, ReportFormat, RunOptions, Sources, formatReport, needsAttention, parseInputs, readCluster, runImport,
  runKeptProbes]
infra: [BootstrapNeeds, DesiredObject, InfraSettings, ServiceSurroundings, addressServices, agentSocket, bootstrapNeeds, desiredInfra, infraKinds,
  infraName, keepInternal, labelValue, managementPort, proxyFolders, reservedPorts]
ir: [AccessLog, AddressRange, BackendFilters, Binding, CapturedConnections, CapturedPort, ClientSettings, ClientValidation, Cluster, ConfigurationKey,
  ConfigurationOwner, CorsPolicy, DownstreamTls, EndpointAddress, Endpoints, ErrorPages, ExtensionCode, ExtensionConfig, ExtensionFilterName,
  ExtensionProblem, ExtensionProblemReason, ExtensionSpec, ExtensionVerdict, ExternalAuth, FilterChain, ForwardAction, ForwardAuth, GatewayKey,
  HashSource, Header, HeaderChange, HealthCheck, HttpConnectionManager, HttpStage, Ir, Listener, ListenerFilters, Mirror, ModuleFile, ModuleOverride,
  NativeCode, Observation, Origin, PathChange, PathMatch, PodAddress, Proxy, ProxyDeployment, ProxyKey, ProxyPort, RedirectAction, RequestFilter,
  RequestedAddress, RetryPolicy, Rewrite, Route, RouteAction, RouteExtension, RouteMatch, RouteTable, SessionPersistence, TcpProxy, TlsCertificate,
  TlsParameters, TlsVersion, Toleration, TrafficExtension, TrafficPolicy, UdpProxy, UpstreamTls, ValueMatch, VirtualHost, WasmCode, WeightedBackend,
  accessGuards, authenticationFilters, buildSuffix, bypassing, calloutsVariable, capturedListenerKey, capturedMetadata, capturedRouteTable,
  changingExtensionFilters, configurationKey, configurationOf, consumerChain, consumerOf, countedFor, defaultExtensionFilters, defaultHeapBytes,
  defaultIdleMs, discoveryOf, extensionFilterNames, extensionName, filteredAction, formatOrigin, gatewayOf, guardFilters, httpStages,
  instantExtensionFilters, listenerKey, maxHeaders, maxModuleBytes, maxRegexProgramSize, maxWaiting, mayWait, nodesConfiguration, originOfRequestFilter,
  originalDestination, parseCapturedRouteTable, parseConfigurationKey, parseExtensionName, parseListenerKey, parseRouteTableKey, parseUseKey,
  parseVirtualHostKey, passedOnChain, producerPortOf, requestFilterName, requestKey, reselectingExtensionFilters, restrictingFilters,
  routeChoosingExtensionFilters, routeTableKey, routeTableKeyOf, routeTableName, tlsCiphers, tlsVersions, useKey, virtualHostKey, virtualHostKeyOf,
  virtualHostName]
kubernetes: [ApiRequest, ApiResponse, ApiServer, ApiServerCheck, ApiUnreachableError, Backoff, BackoffOptions, Cluster, ClusterError, ConnectOptions,
  ListWatch, ListWatchOptions, ListWatchState, ObjectEvent, RawObject, ResourcePath, ServedKind, ServedKinds, Trouble, apiFailure, checkApiServer,
  connectToCluster, createBackoff, createListWatch, isOfEndingNamespace, isRawObject, isSuccess, parseSkippingManagedFields, resourcePath, retryWhenBusy,
  serviceAccountFolder, stayAlive]
lease: [LeaderElection, LeaderElectionOptions, LeaderElectionStats, OtherOperators, createLeaderElection, createOtherOperators,
  leaseIdentity]
lib: [Changes, Clock, DerElement, DerivedOptions, DesiredObject, Fields, FormatPlace, FormatProblem, Graph, GraphOptions, GrowingBuffer, LogFormat,
  LogLevel, Logger, LoggerOptions, PemBlock, Regex, Resource, ResourceChange, ResourceType, Sensitive, Source, Table, TableSubscriptions,
  TrustBundleReading, Verdict, compareText, controllerAnnotation, createGraph, createLogger, createSharing, deepEqual, derElements, embedRegex, fieldOf,
  fieldsOf, formatProblem, framingHeaders, growingPause, isAnyAddress, isFields, isFraming, isHeaderValue, isToken, listOf, literalPrefix, logFormats,
  logLevels, mapEncoded, maxTrustBundleBytes, mentions, messageOf, more, normalizeHtpasswd, parseJson, parsePem, parseQuantity, parseRegex, printable,
  printableLines, readTrustBundle, refusalMessage, regexProblem, regexTokens, silentLogger, systemClock, textOf, trimmed,
  userCacheFolder]
modules: [FetchPolicy, HttpClient, HttpResponse, ModuleFailure, ModuleFailureReason, ModuleFault, ModulePolicy, ModuleProbe, ModuleRequest,
  ModuleSource, ModuleState, ModuleStore, ModuleStoreOptions, ProxyVerdict, ReadyModule, RunningModuleStore, WantedModule, createModuleProbe,
  createModuleStore, failureReasons, formatEnvoyVersion, ownArchitecture, parseEnvoyVersion, restrictCalls,
  userStoreOptions]
modules/http: [AddressRules, HttpClient, HttpClientOptions, HttpRequest, HttpResponse, Retrying, Transport, UnreachableFault, brokenOff,
  createAddressGuard, createHttpClient, expectOk, readBody, retried]
modules/oci: [Descriptor, Image, ImageReference, Repository, findCredentials, findImage, formatReference, openRepository, parseReference,
  readConfig]
modules/version: [EnvoyVersion, VersionClaim, builtFor, closeRange, compareVersions, formatEnvoyVersion, fromAbi, judgeClaim, parseEnvoyVersion,
  supports, versionAnnotation]
node: [NodeEnd, RunNodeOptions, runNode]
operator: [OperatorEnd, OperatorOptions, runOperator]
overview: [GatewayRow, LooseEnds, Problem, RouteRow, Row, RowContext, createLooseEnds, formatProblem, invalidObjects, listenersOf, placeIn,
  problemsOfFiles, rowOf, withDefaultClass]
reconcile: [EncodedResource, Publisher, Reconciler, ReconcilerOptions, ResourceChange, Round, SharedRefusal, Verdict,
  createReconciler]
source: [CustomKind, CustomProblem, DocumentText, FileSource, FileSourceOptions, KindState, KubernetesSource, KubernetesSourceOptions, Loaded,
  ObjectProblem, ObjectRule, Place, Placed, PlacedRemark, ServedKinds, SourceProblem, allKinds, countProblem, createFieldLocator, createFileSource,
  createKubernetesSource, createLocator, decode, guessObject, hintFor, isBlank, isStdin, isStream, itemsOfList, listFolder, loadFiles, loadText,
  maxFileBytes, memoryProblem, parseDocument, parseText, pathsProblem, readCustom, readObjects, readStream,
  splitDocuments]
source/checks: [Fault, completeBuiltin, faultAt, labelFaults, labelValueFaults, metadataFaults, metadataFaultsOf, objectFaults, overlaySchemaOf,
  qualifiedNameFaults, schemaOf, subdomainFaults]
source/files: [CustomKind, CustomProblem, DocumentText, FileSource, FileSourceOptions, Loaded, ObjectProblem, ObjectRule, Place, Placed, PlacedRemark,
  ServedKinds, SourceProblem, allKinds, countProblem, createFieldLocator, createFileSource, createLocator, decode, guessObject, hintFor, isBlank,
  isStdin, isStream, itemsOfList, listFolder, loadFiles, loadText, maxFileBytes, memoryProblem, parseDocument, parseText, pathsProblem, readCustom,
  readObjects, readStream, splitDocuments]
source/kubernetes: [ClusterReading, KindState, KubernetesSource, KubernetesSourceOptions, createKubernetesSource,
  readClusterObject]
source/rules: [ruleFaults]
standalone: [EnvoyResolution, ResolveEnvoyOptions, StandaloneEnd, StandaloneOptions, Terminal, createLogDisplay, createRunFolder, envoyVersion,
  removeRunFolder, resolveEnvoy, runStandalone, startSession]
store: [Change, OptionalField, Store, StoredKind, StoredKinds, createStore, isStoredKind, keyOf, objectKey, optionalFields, storedKindOf, storedKinds,
  watchChanges]
telemetry: [Endpoints, HealthCheck, MetricDefinition, Metrics, Sample, createMetrics, serveHealth, serveMetrics]
text: [Remark, Spot, YamlDocument, YamlOptions, readYaml]
writer: [Applier, ApplierOptions, ApplierStats, ClassFinalizers, EventRecorder, EventRecorderOptions, EventRecorderStats, Regarding, Status,
  StatusFiles, StatusFilesOptions, StatusWrite, StatusWriter, StatusWriterOptions, StatusWriterStats, Wanted, createApplier, createClassFinalizers,
  createEventRecorder, createStatusFiles, createStatusWriter, mergeStatus, sameStatus]
writer/kubernetes: [Applier, ApplierOptions, ApplierStats, ClassFinalizers, EventRecorder, EventRecorderOptions, EventRecorderStats, Regarding,
  StatusWrite, StatusWriter, StatusWriterOptions, StatusWriterStats, Wanted, createApplier, createClassFinalizers, createEventRecorder,
  createStatusWriter]
xds: [AdsIdentity, BootstrapOptions, CapturePoint, ExtensionCheck, ExtensionProblem, ExtensionSpec, NeutralConfig, ProblemDetail, ProxyResource,
  ResourceType, SocketLocation, XdsOptions, XdsProblem, XdsTables, adsIdentityFiles, ambiguousPathRoute, buildBootstrap, buildDrainingTable, buildMatch,
  buildRequestFilter, buildRouteTable, buildVirtualHost, checkExtension, createXdsTables, defaultFilters, deprecatedFields, dotSegmentsFilter,
  dumpByType, filtersOfRoute, knownFilters, resourceTypes, staticConfig, withPods, withoutCredentials]
xds/extension: [ExtensionCheck, ExtensionProblem, ExtensionProblemReason, ExtensionSpec, IdentityHeaders, KnownFilter, Placement, Prepared,
  checkExtension, defaultFilters, deprecatedFields, knownFilters, neutralConfig, offConfig, unavailableFilters, wholeConfig,
  withoutCredentials]
xds/filters: [FilterConfigs, Limit, NamedFilter, NeutralConfig, backendFilters, buildHttpFilters, buildRequestFilter, buildRespond, corsFilter,
  dotSegmentsFilter, earlyPlace, filtersOfBackends, filtersOfRoute, filtersOfRule, formatFilterState, hasLimits, limitsOf, listenerFilters, maxPageBytes,
  needsEarlyPlace, openBackendPlaces, openRulePlaces, routerFilter, ruleFilters, setFilterState, stageName, switchedOn, tableLimits,
  upgradeTypes]
xds/proto: [Unpacked, encode, messageToJson, packAny, protoRegistry, typeNameOf, typeUrl, unpackAny]
xds/route: [ambiguousPathRoute, buildMatch, buildRouteTable, buildVirtualHost]
xds/traffic-extension: [ExtensionGroup, NetworkUse, buildExtensionGroup, buildNetworkEntries, buildOverrides, createExtensionGroups,
  createTableModules, networkUsesOf, reroutingMetadata]
xds/validate: [Segment, Validation, Violation, formatPath, validateMessage]
