proxies:
  infra/bad:
    namespace: infra
    name: bad
    uid: ""
    generation: 1
    className: gatewright
    ports:
      - port: 80
        protocol: TCP
      - port: 8080
        protocol: TCP
    labels: {}
    annotations: {}
    watchesCgroup: true
  infra/good:
    namespace: infra
    name: good
    uid: ""
    generation: 1
    className: gatewright
    ports:
      - port: 80
        protocol: TCP
      - port: 443
        protocol: TCP
      - port: 8080
        protocol: TCP
    labels: {}
    annotations: {}
    watchesCgroup: true
  infra/sets:
    namespace: infra
    name: sets
    uid: ""
    generation: 1
    className: gatewright
    ports:
      - port: 80
        protocol: TCP
    labels: {}
    annotations: {}
    watchesCgroup: true
listeners:
  infra/bad|80:
    proxy: infra/bad
    name: http-80
    port: 80
    bind:
      address: 0.0.0.0
      port: 80
    filterChains:
      - name: http
        serverNames: []
        http:
          routeTable: infra/bad|80
          keepsEscapedSlashes: true
  infra/bad|8080:
    proxy: infra/bad
    name: http-8080
    port: 8080
    bind:
      address: 0.0.0.0
      port: 8080
    filterChains:
      - name: http
        serverNames: []
        http:
          routeTable: infra/bad|8080
          keepsEscapedSlashes: true
  infra/good|443:
    proxy: infra/good
    name: tls-443
    port: 443
    bind:
      address: 0.0.0.0
      port: 443
    filterChains:
      - name: secure
        serverNames:
          - secure.example.com
        tls:
          certificates:
            - infra/server
          alpnProtocols:
            - h2
            - http/1.1
        http:
          routeTable: infra/good|443|secure
          keepsEscapedSlashes: true
  infra/good|80:
    proxy: infra/good
    name: http-80
    port: 80
    bind:
      address: 0.0.0.0
      port: 80
    filterChains:
      - name: http
        serverNames: []
        http:
          routeTable: infra/good|80
          keepsEscapedSlashes: true
  infra/good|8080:
    proxy: infra/good
    name: http-8080
    port: 8080
    bind:
      address: 0.0.0.0
      port: 8080
    filterChains:
      - name: http
        serverNames: []
        http:
          routeTable: infra/good|8080
          keepsEscapedSlashes: true
  infra/sets|80:
    proxy: infra/sets
    name: http-80
    port: 80
    bind:
      address: 0.0.0.0
      port: 80
    filterChains:
      - name: http
        serverNames: []
        http:
          routeTable: infra/sets|80
          keepsEscapedSlashes: true
secrets:
  infra/client:
    name: infra/client
    certificateChain: (1 certificates)
    privateKey: "[redacted]"
  infra/server:
    name: infra/server
    certificateChain: (1 certificates)
    privateKey: "[redacted]"
secretUses:
  infra/good infra/client:
    - infra/good
  infra/good infra/server:
    - infra/good|443
routeTables:
  infra/bad|80:
    proxy: infra/bad
    discovery: vhds
    name: infra/bad|80+fast+host
  infra/bad|8080:
    proxy: infra/bad
    discovery: vhds
    name: infra/bad|8080+fast+host
  infra/good|443|secure:
    proxy: infra/good
    discovery: vhds
    name: infra/good|443|secure+fast+host
  infra/good|80:
    proxy: infra/good
    discovery: vhds
    name: infra/good|80+fast+host
  infra/good|8080:
    proxy: infra/good
    discovery: vhds
    name: infra/good|8080+fast+host
  infra/sets|80:
    proxy: infra/sets
    discovery: vhds
    name: infra/sets|80+fast+host
virtualHosts:
  infra/bad|80/*.refused.io:
    proxy: infra/bad
    routeTable: infra/bad|80
    host: "*.refused.io"
    routes: []
    filters:
      - filter: respond
        config:
          status: 500
        causes:
          - reason: InvalidListenerFilter
            subject:
              kind: HTTPFilter
              key: infra/refused
              trouble: invalid
            message: "HTTPFilter infra/refused cannot be used: Envoy rejected the configuration: Envoy does not like it"
            field: filters.requests[0].extensionRef
  infra/bad|80/a.example.com:
    proxy: infra/bad
    routeTable: infra/bad|80
    host: a.example.com
    routes:
      - name: infra/all/0/0
        origin:
          kind: HTTPRoute
          namespace: infra
          name: all
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: infra/asker|80
              weight: 1
          mirrors: []
        filters:
          - filter: envoy.filters.http.header_mutation
            config:
              typeUrl: envoy.filters.http.header_mutation
              value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"append":{"header":{"key":"x-tenant","value":"silver"}}}]}}'
            origin:
              kind: HTTPFilter
              namespace: infra
              name: silver
  infra/bad|80/a.refused.io:
    proxy: infra/bad
    routeTable: infra/bad|80
    host: a.refused.io
    routes:
      - name: infra/all/0/0
        origin:
          kind: HTTPRoute
          namespace: infra
          name: all
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: infra/asker|80
              weight: 1
          mirrors: []
        filters:
          - filter: envoy.filters.http.header_mutation
            config:
              typeUrl: envoy.filters.http.header_mutation
              value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"append":{"header":{"key":"x-tenant","value":"silver"}}}]}}'
            origin:
              kind: HTTPFilter
              namespace: infra
              name: silver
    filters:
      - filter: respond
        config:
          status: 500
        causes:
          - reason: InvalidListenerFilter
            subject:
              kind: HTTPFilter
              key: infra/refused
              trouble: invalid
            message: "HTTPFilter infra/refused cannot be used: Envoy rejected the configuration: Envoy does not like it"
            field: filters.requests[0].extensionRef
  infra/bad|80/b.example.com:
    proxy: infra/bad
    routeTable: infra/bad|80
    host: b.example.com
    routes:
      - name: infra/all/0/0
        origin:
          kind: HTTPRoute
          namespace: infra
          name: all
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: infra/asker|80
              weight: 1
          mirrors: []
        filters:
          - filter: envoy.filters.http.header_mutation
            config:
              typeUrl: envoy.filters.http.header_mutation
              value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"append":{"header":{"key":"x-tenant","value":"silver"}}}]}}'
            origin:
              kind: HTTPFilter
              namespace: infra
              name: silver
  infra/bad|80/forbidden.io:
    proxy: infra/bad
    routeTable: infra/bad|80
    host: forbidden.io
    routes: []
    filters:
      - filter: respond
        config:
          status: 500
        causes:
          - reason: RefNotPermitted
            subject:
              kind: Service
              key: auth/other
              trouble: not-granted
            message: no ReferenceGrant in namespace auth permits Gateways in infra to refer to Service other
            field: filters.requests[0].externalAuth.backendRef
  infra/bad|80/misnamed.io:
    proxy: infra/bad
    routeTable: infra/bad|80
    host: misnamed.io
    routes: []
    filters:
      - filter: respond
        config:
          status: 500
        causes:
          - reason: InvalidListenerFilter
            field: filters.requests[0].externalAuth.http.allowedHeaders[0]
            message: '"a b" is not a valid header name'
  infra/bad|80/missing.io:
    proxy: infra/bad
    routeTable: infra/bad|80
    host: missing.io
    routes:
      - name: infra/all/0/0
        origin:
          kind: HTTPRoute
          namespace: infra
          name: all
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: infra/asker|80
              weight: 1
          mirrors: []
        filters:
          - filter: envoy.filters.http.header_mutation
            config:
              typeUrl: envoy.filters.http.header_mutation
              value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"append":{"header":{"key":"x-tenant","value":"silver"}}}]}}'
            origin:
              kind: HTTPFilter
              namespace: infra
              name: silver
    filters:
      - filter: respond
        config:
          status: 500
        causes:
          - reason: InvalidListenerFilterRef
            subject:
              kind: HTTPFilter
              key: infra/missing
              trouble: missing
            message: HTTPFilter infra/missing does not exist
            field: filters.requests[0].extensionRef
  infra/bad|80/no-backend.io:
    proxy: infra/bad
    routeTable: infra/bad|80
    host: no-backend.io
    routes: []
    filters:
      - filter: respond
        config:
          status: 500
        causes:
          - reason: InvalidListenerFilterRef
            subject:
              kind: Service
              key: infra/missing
              trouble: missing
            message: Service infra/missing does not exist
            field: filters.requests[0].externalAuth.backendRef
  infra/bad|80/served.io:
    proxy: infra/bad
    routeTable: infra/bad|80
    host: served.io
    routes:
      - name: infra/all/0/0
        origin:
          kind: HTTPRoute
          namespace: infra
          name: all
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: infra/asker|80
              weight: 1
          mirrors: []
        filters:
          - filter: envoy.filters.http.header_mutation
            config:
              typeUrl: envoy.filters.http.header_mutation
              value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"append":{"header":{"key":"x-tenant","value":"silver"}}}]}}'
            origin:
              kind: HTTPFilter
              namespace: infra
              name: silver
  infra/bad|80/wrong-kind.io:
    proxy: infra/bad
    routeTable: infra/bad|80
    host: wrong-kind.io
    routes: []
    filters:
      - filter: respond
        config:
          status: 500
        causes:
          - reason: InvalidListenerFilterRef
            message: '"Widget.example.com" is not supported as a filter; use HTTPFilter.config.aether.io'
            field: filters.requests[0].extensionRef
  infra/bad|8080/*:
    proxy: infra/bad
    routeTable: infra/bad|8080
    host: "*"
    routes: []
    filters:
      - filter: respond
        config:
          status: 500
        causes:
          - reason: InvalidListenerFilterRef
            subject:
              kind: HTTPFilter
              key: infra/missing
              trouble: missing
            message: HTTPFilter infra/missing does not exist
            field: filters.requests[0].extensionRef
  infra/bad|8080/a.example.com:
    proxy: infra/bad
    routeTable: infra/bad|8080
    host: a.example.com
    routes:
      - name: infra/all/0/0
        origin:
          kind: HTTPRoute
          namespace: infra
          name: all
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: infra/asker|80
              weight: 1
          mirrors: []
        filters:
          - filter: envoy.filters.http.header_mutation
            config:
              typeUrl: envoy.filters.http.header_mutation
              value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"append":{"header":{"key":"x-tenant","value":"silver"}}}]}}'
            origin:
              kind: HTTPFilter
              namespace: infra
              name: silver
    filters:
      - filter: respond
        config:
          status: 500
        causes:
          - reason: InvalidListenerFilterRef
            subject:
              kind: HTTPFilter
              key: infra/missing
              trouble: missing
            message: HTTPFilter infra/missing does not exist
            field: filters.requests[0].extensionRef
  infra/bad|8080/a.refused.io:
    proxy: infra/bad
    routeTable: infra/bad|8080
    host: a.refused.io
    routes:
      - name: infra/all/0/0
        origin:
          kind: HTTPRoute
          namespace: infra
          name: all
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: infra/asker|80
              weight: 1
          mirrors: []
        filters:
          - filter: envoy.filters.http.header_mutation
            config:
              typeUrl: envoy.filters.http.header_mutation
              value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"append":{"header":{"key":"x-tenant","value":"silver"}}}]}}'
            origin:
              kind: HTTPFilter
              namespace: infra
              name: silver
    filters:
      - filter: respond
        config:
          status: 500
        causes:
          - reason: InvalidListenerFilterRef
            subject:
              kind: HTTPFilter
              key: infra/missing
              trouble: missing
            message: HTTPFilter infra/missing does not exist
            field: filters.requests[0].extensionRef
  infra/bad|8080/b.example.com:
    proxy: infra/bad
    routeTable: infra/bad|8080
    host: b.example.com
    routes:
      - name: infra/all/0/0
        origin:
          kind: HTTPRoute
          namespace: infra
          name: all
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: infra/asker|80
              weight: 1
          mirrors: []
        filters:
          - filter: envoy.filters.http.header_mutation
            config:
              typeUrl: envoy.filters.http.header_mutation
              value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"append":{"header":{"key":"x-tenant","value":"silver"}}}]}}'
            origin:
              kind: HTTPFilter
              namespace: infra
              name: silver
    filters:
      - filter: respond
        config:
          status: 500
        causes:
          - reason: InvalidListenerFilterRef
            subject:
              kind: HTTPFilter
              key: infra/missing
              trouble: missing
            message: HTTPFilter infra/missing does not exist
            field: filters.requests[0].extensionRef
  infra/bad|8080/missing.io:
    proxy: infra/bad
    routeTable: infra/bad|8080
    host: missing.io
    routes:
      - name: infra/all/0/0
        origin:
          kind: HTTPRoute
          namespace: infra
          name: all
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: infra/asker|80
              weight: 1
          mirrors: []
        filters:
          - filter: envoy.filters.http.header_mutation
            config:
              typeUrl: envoy.filters.http.header_mutation
              value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"append":{"header":{"key":"x-tenant","value":"silver"}}}]}}'
            origin:
              kind: HTTPFilter
              namespace: infra
              name: silver
    filters:
      - filter: respond
        config:
          status: 500
        causes:
          - reason: InvalidListenerFilterRef
            subject:
              kind: HTTPFilter
              key: infra/missing
              trouble: missing
            message: HTTPFilter infra/missing does not exist
            field: filters.requests[0].extensionRef
  infra/bad|8080/served.io:
    proxy: infra/bad
    routeTable: infra/bad|8080
    host: served.io
    routes:
      - name: infra/all/0/0
        origin:
          kind: HTTPRoute
          namespace: infra
          name: all
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: infra/asker|80
              weight: 1
          mirrors: []
        filters:
          - filter: envoy.filters.http.header_mutation
            config:
              typeUrl: envoy.filters.http.header_mutation
              value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"append":{"header":{"key":"x-tenant","value":"silver"}}}]}}'
            origin:
              kind: HTTPFilter
              namespace: infra
              name: silver
    filters:
      - filter: respond
        config:
          status: 500
        causes:
          - reason: InvalidListenerFilterRef
            subject:
              kind: HTTPFilter
              key: infra/missing
              trouble: missing
            message: HTTPFilter infra/missing does not exist
            field: filters.requests[0].extensionRef
  infra/good|443|secure/secure.example.com:
    proxy: infra/good
    routeTable: infra/good|443|secure
    host: secure.example.com
    routes: []
    filters:
      - filter: externalAuth
        config:
          protocol: grpc
          requestHeaders: []
          responseHeaders: []
        servers:
          - cluster: auth/asker|9000|h2c+tls|infra/client
            authority: asker.auth.svc
  infra/good|80/*.example.com:
    proxy: infra/good
    routeTable: infra/good|80
    host: "*.example.com"
    routes: []
    filters:
      - filter: envoy.filters.http.header_mutation
        config:
          typeUrl: envoy.filters.http.header_mutation
          value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"append":{"header":{"key":"x-tenant","value":"gold"}}}]}}'
        origin:
          kind: HTTPFilter
          namespace: infra
          name: gold
      - filter: externalAuth
        config:
          protocol: http
          pathPrefix: /ask
          requestHeaders:
            - x-tenant
          responseHeaders:
            - x-user
          maxBodyBytes: 1000
        servers:
          - cluster: infra/asker|80
            authority: asker.infra.svc
        guardsRedirects: true
      - filter: envoy.filters.http.header_mutation
        config:
          typeUrl: envoy.filters.http.header_mutation
          value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"append":{"header":{"key":"x-tenant","value":"silver"}}}]}}'
        origin:
          kind: HTTPFilter
          namespace: infra
          name: silver
  infra/good|80/a.example.com:
    proxy: infra/good
    routeTable: infra/good|80
    host: a.example.com
    routes:
      - name: infra/all/0/0
        origin:
          kind: HTTPRoute
          namespace: infra
          name: all
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: infra/asker|80
              weight: 1
          mirrors: []
        filters:
          - filter: envoy.filters.http.header_mutation
            config:
              typeUrl: envoy.filters.http.header_mutation
              value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"append":{"header":{"key":"x-tenant","value":"silver"}}}]}}'
            origin:
              kind: HTTPFilter
              namespace: infra
              name: silver
        withheldHeaders:
          - x-user
        requestHeaders:
          set: []
          add: []
          remove:
            - x-user
            - x_user
            - x.user
  infra/good|80/b.example.com:
    proxy: infra/good
    routeTable: infra/good|80
    host: b.example.com
    routes:
      - name: infra/all/0/0
        origin:
          kind: HTTPRoute
          namespace: infra
          name: all
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: infra/asker|80
              weight: 1
              filters:
                serviceChecks:
                  - filter: keptHeaders
                    config:
                      place: route
                      names:
                        - x-user
                backendRef:
                  - filter: keptHeaders
                    config:
                      place: route
                      names:
                        - x-user
                      restores: true
                serviceChanges: []
          mirrors: []
        filters:
          - filter: envoy.filters.http.header_mutation
            config:
              typeUrl: envoy.filters.http.header_mutation
              value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"append":{"header":{"key":"x-tenant","value":"silver"}}}]}}'
            origin:
              kind: HTTPFilter
              namespace: infra
              name: silver
    filters:
      - filter: envoy.filters.http.header_mutation
        config:
          typeUrl: envoy.filters.http.header_mutation
          value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"append":{"header":{"key":"x-tenant","value":"gold"}}}]}}'
        origin:
          kind: HTTPFilter
          namespace: infra
          name: gold
      - filter: externalAuth
        config:
          protocol: http
          pathPrefix: /ask
          requestHeaders:
            - x-tenant
          responseHeaders:
            - x-user
          maxBodyBytes: 1000
        servers:
          - cluster: infra/asker|80
            authority: asker.infra.svc
        guardsRedirects: true
      - filter: envoy.filters.http.header_mutation
        config:
          typeUrl: envoy.filters.http.header_mutation
          value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"append":{"header":{"key":"x-tenant","value":"silver"}}}]}}'
        origin:
          kind: HTTPFilter
          namespace: infra
          name: silver
  infra/good|8080/a.example.com:
    proxy: infra/good
    routeTable: infra/good|8080
    host: a.example.com
    routes:
      - name: infra/all/0/0
        origin:
          kind: HTTPRoute
          namespace: infra
          name: all
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: infra/asker|80
              weight: 1
          mirrors: []
        filters:
          - filter: envoy.filters.http.header_mutation
            config:
              typeUrl: envoy.filters.http.header_mutation
              value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"append":{"header":{"key":"x-tenant","value":"silver"}}}]}}'
            origin:
              kind: HTTPFilter
              namespace: infra
              name: silver
        withheldHeaders:
          - x-user
        requestHeaders:
          set: []
          add: []
          remove:
            - x-user
            - x_user
            - x.user
  infra/good|8080/a.refused.io:
    proxy: infra/good
    routeTable: infra/good|8080
    host: a.refused.io
    routes:
      - name: infra/all/0/0
        origin:
          kind: HTTPRoute
          namespace: infra
          name: all
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: infra/asker|80
              weight: 1
          mirrors: []
        filters:
          - filter: envoy.filters.http.header_mutation
            config:
              typeUrl: envoy.filters.http.header_mutation
              value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"append":{"header":{"key":"x-tenant","value":"silver"}}}]}}'
            origin:
              kind: HTTPFilter
              namespace: infra
              name: silver
        withheldHeaders:
          - x-user
        requestHeaders:
          set: []
          add: []
          remove:
            - x-user
            - x_user
            - x.user
  infra/good|8080/b.example.com:
    proxy: infra/good
    routeTable: infra/good|8080
    host: b.example.com
    routes:
      - name: infra/all/0/0
        origin:
          kind: HTTPRoute
          namespace: infra
          name: all
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: infra/asker|80
              weight: 1
          mirrors: []
        filters:
          - filter: envoy.filters.http.header_mutation
            config:
              typeUrl: envoy.filters.http.header_mutation
              value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"append":{"header":{"key":"x-tenant","value":"silver"}}}]}}'
            origin:
              kind: HTTPFilter
              namespace: infra
              name: silver
        withheldHeaders:
          - x-user
        requestHeaders:
          set: []
          add: []
          remove:
            - x-user
            - x_user
            - x.user
  infra/good|8080/missing.io:
    proxy: infra/good
    routeTable: infra/good|8080
    host: missing.io
    routes:
      - name: infra/all/0/0
        origin:
          kind: HTTPRoute
          namespace: infra
          name: all
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: infra/asker|80
              weight: 1
          mirrors: []
        filters:
          - filter: envoy.filters.http.header_mutation
            config:
              typeUrl: envoy.filters.http.header_mutation
              value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"append":{"header":{"key":"x-tenant","value":"silver"}}}]}}'
            origin:
              kind: HTTPFilter
              namespace: infra
              name: silver
        withheldHeaders:
          - x-user
        requestHeaders:
          set: []
          add: []
          remove:
            - x-user
            - x_user
            - x.user
  infra/good|8080/served.io:
    proxy: infra/good
    routeTable: infra/good|8080
    host: served.io
    routes:
      - name: infra/all/0/0
        origin:
          kind: HTTPRoute
          namespace: infra
          name: all
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: infra/asker|80
              weight: 1
          mirrors: []
        filters:
          - filter: envoy.filters.http.header_mutation
            config:
              typeUrl: envoy.filters.http.header_mutation
              value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"append":{"header":{"key":"x-tenant","value":"silver"}}}]}}'
            origin:
              kind: HTTPFilter
              namespace: infra
              name: silver
        withheldHeaders:
          - x-user
        requestHeaders:
          set: []
          add: []
          remove:
            - x-user
            - x_user
            - x.user
  infra/sets|80/forbidden.io:
    proxy: infra/sets
    routeTable: infra/sets|80
    host: forbidden.io
    routes: []
    filters:
      - filter: respond
        config:
          status: 500
        causes:
          - reason: RefNotPermitted
            subject:
              kind: Service
              key: auth/asker
              trouble: not-granted
            message: no ReferenceGrant in namespace auth permits ListenerSets in infra to refer to Service asker
            field: filters.requests[0].externalAuth.backendRef
  infra/sets|80/good.io:
    proxy: infra/sets
    routeTable: infra/sets|80
    host: good.io
    routes: []
    filters:
      - filter: envoy.filters.http.header_mutation
        config:
          typeUrl: envoy.filters.http.header_mutation
          value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"append":{"header":{"key":"x-tenant","value":"gold"}}}]}}'
        origin:
          kind: HTTPFilter
          namespace: infra
          name: gold
  infra/sets|80/none.io:
    proxy: infra/sets
    routeTable: infra/sets|80
    host: none.io
    routes: []
virtualHostsOf:
  infra/bad|80:
    - infra/bad|80/*.refused.io
    - infra/bad|80/a.example.com
    - infra/bad|80/a.refused.io
    - infra/bad|80/b.example.com
    - infra/bad|80/forbidden.io
    - infra/bad|80/misnamed.io
    - infra/bad|80/missing.io
    - infra/bad|80/no-backend.io
    - infra/bad|80/served.io
    - infra/bad|80/wrong-kind.io
  infra/bad|8080:
    - infra/bad|8080/*
    - infra/bad|8080/a.example.com
    - infra/bad|8080/a.refused.io
    - infra/bad|8080/b.example.com
    - infra/bad|8080/missing.io
    - infra/bad|8080/served.io
  infra/good|443|secure:
    - infra/good|443|secure/secure.example.com
  infra/good|80:
    - infra/good|80/*.example.com
    - infra/good|80/a.example.com
    - infra/good|80/b.example.com
  infra/good|8080:
    - infra/good|8080/a.example.com
    - infra/good|8080/a.refused.io
    - infra/good|8080/b.example.com
    - infra/good|8080/missing.io
    - infra/good|8080/served.io
  infra/sets|80:
    - infra/sets|80/forbidden.io
    - infra/sets|80/good.io
    - infra/sets|80/none.io
clusters:
  auth/asker|9000|h2c+tls|infra/client:
    name: auth/asker|9000|h2c+tls|infra/client
    origin:
      kind: Service
      namespace: auth
      name: asker
    endpoints:
      kind: eds
    protocol: http2
    connectTimeoutMs: 5000
    tls:
      serverName: asker.example.com
      authorities:
        kind: system
      subjectAltNames:
        - kind: dns
          value: asker.example.com
      clientCertificate: infra/client
  infra/asker|80:
    name: infra/asker|80
    origin:
      kind: Service
      namespace: infra
      name: asker
    endpoints:
      kind: eds
    protocol: http1
    connectTimeoutMs: 5000
endpoints:
  auth/asker|9000|h2c+tls|infra/client:
    cluster: auth/asker|9000|h2c+tls|infra/client
    addresses:
      - address: 10.0.0.1
        port: 9000
  infra/asker|80:
    cluster: infra/asker|80
    addresses: []
clusterUses:
  infra/bad infra/asker|80:
    - infra/bad|80/a.example.com
    - infra/bad|80/a.refused.io
    - infra/bad|80/b.example.com
    - infra/bad|80/missing.io
    - infra/bad|80/served.io
    - infra/bad|8080/a.example.com
    - infra/bad|8080/a.refused.io
    - infra/bad|8080/b.example.com
    - infra/bad|8080/missing.io
    - infra/bad|8080/served.io
  infra/good auth/asker|9000|h2c+tls|infra/client:
    - infra/good|443|secure/secure.example.com
  infra/good infra/asker|80:
    - infra/good|80/*.example.com
    - infra/good|80/a.example.com
    - infra/good|80/b.example.com
    - infra/good|8080/a.example.com
    - infra/good|8080/a.refused.io
    - infra/good|8080/b.example.com
    - infra/good|8080/missing.io
    - infra/good|8080/served.io
statuses:
  BackendTLSPolicy auth/asker:
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: infra
          name: good
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - Accepted=True Accepted
          - ResolvedRefs=True ResolvedRefs
  Gateway infra/bad:
    addresses:
      - type: IPAddress
        value: 192.0.2.1
        routability: ""
    conditions:
      - "Accepted=True ListenersNotValid: listener missing: filters.requests[0].extensionRef: HTTPFilter infra/missing does not exist;
        listener wrong-kind: filters.requests[0].extensionRef: \"Widget.example.com\" is not supported as a filter; use
        HTTPFilter.config.aether.io; listener refused: filters.requests[0].extensionRef: HTTPFilter infra/refused cannot be used: Envoy
        rejected the configuration: Envoy does not like it; listener no-backend: filters.requests[0].externalAuth.backendRef: Service
        infra/missing does not exist; listener forbidden: filters.requests[0].externalAuth.backendRef: no ReferenceGrant in namespace auth
        permits Gateways in infra to refer to Service other; and 2 more;
        spec.listeners[4].filters.requests[0].externalAuth.http.allowedResponseHeaders: is missing, so the backend gets no header from the
        auth server's response; before Gateway API v1.7.1 it got all of them (list the headers that the backend needs, or write [] for
        none); spec.listeners[5].filters.requests[0].externalAuth.http.allowedResponseHeaders: is missing, so the backen…"
      - "ResolvedRefs=False ListenersNotResolved: listeners with unresolved references: missing, wrong-kind, no-backend, forbidden, any-host"
      - Programmed=True Programmed
      - AddressesAssigned=True AddressesAssigned
    listeners:
      - name: good
        supportedKinds:
          - group: gateway.networking.k8s.io
            kind: HTTPRoute
          - group: gateway.networking.k8s.io
            kind: GRPCRoute
        attachedRoutes: 1
        conditions:
          - Accepted=True Accepted
          - Conflicted=False NoConflicts
          - ResolvedRefs=True ResolvedRefs
          - Programmed=True Programmed
      - name: missing
        supportedKinds:
          - group: gateway.networking.k8s.io
            kind: HTTPRoute
          - group: gateway.networking.k8s.io
            kind: GRPCRoute
        attachedRoutes: 1
        conditions:
          - Accepted=True Accepted
          - Conflicted=False NoConflicts
          - "ResolvedRefs=False InvalidListenerFilterRef: filters.requests[0].extensionRef: HTTPFilter infra/missing does not exist"
          - "Programmed=False Invalid: filters.requests[0].extensionRef: HTTPFilter infra/missing does not exist"
      - name: wrong-kind
        supportedKinds:
          - group: gateway.networking.k8s.io
            kind: HTTPRoute
          - group: gateway.networking.k8s.io
            kind: GRPCRoute
        attachedRoutes: 0
        conditions:
          - Accepted=True Accepted
          - Conflicted=False NoConflicts
          - 'ResolvedRefs=False InvalidListenerFilterRef: filters.requests[0].extensionRef: "Widget.example.com" is not supported as a
            filter; use HTTPFilter.config.aether.io'
          - 'Programmed=False Invalid: filters.requests[0].extensionRef: "Widget.example.com" is not supported as a filter; use
            HTTPFilter.config.aether.io'
      - name: refused
        supportedKinds:
          - group: gateway.networking.k8s.io
            kind: HTTPRoute
          - group: gateway.networking.k8s.io
            kind: GRPCRoute
        attachedRoutes: 1
        conditions:
          - "Accepted=False InvalidListenerFilter: filters.requests[0].extensionRef: HTTPFilter infra/refused cannot be used: Envoy rejected
            the configuration: Envoy does not like it"
          - Conflicted=False NoConflicts
          - ResolvedRefs=True ResolvedRefs
          - "Programmed=False Invalid: filters.requests[0].extensionRef: HTTPFilter infra/refused cannot be used: Envoy rejected the
            configuration: Envoy does not like it"
      - name: no-backend
        supportedKinds:
          - group: gateway.networking.k8s.io
            kind: HTTPRoute
          - group: gateway.networking.k8s.io
            kind: GRPCRoute
        attachedRoutes: 0
        conditions:
          - Accepted=True Accepted
          - Conflicted=False NoConflicts
          - "ResolvedRefs=False InvalidListenerFilterRef: filters.requests[0].externalAuth.backendRef: Service infra/missing does not exist"
          - "Programmed=False Invalid: filters.requests[0].externalAuth.backendRef: Service infra/missing does not exist"
      - name: forbidden
        supportedKinds:
          - group: gateway.networking.k8s.io
            kind: HTTPRoute
          - group: gateway.networking.k8s.io
            kind: GRPCRoute
        attachedRoutes: 0
        conditions:
          - Accepted=True Accepted
          - Conflicted=False NoConflicts
          - "ResolvedRefs=False RefNotPermitted: filters.requests[0].externalAuth.backendRef: no ReferenceGrant in namespace auth permits
            Gateways in infra to refer to Service other"
          - "Programmed=False Invalid: filters.requests[0].externalAuth.backendRef: no ReferenceGrant in namespace auth permits Gateways in
            infra to refer to Service other"
      - name: misnamed
        supportedKinds:
          - group: gateway.networking.k8s.io
            kind: HTTPRoute
          - group: gateway.networking.k8s.io
            kind: GRPCRoute
        attachedRoutes: 0
        conditions:
          - 'Accepted=False InvalidListenerFilter: filters.requests[0].externalAuth.http.allowedHeaders[0]: "a b" is not a valid header name'
          - Conflicted=False NoConflicts
          - ResolvedRefs=True ResolvedRefs
          - 'Programmed=False Invalid: filters.requests[0].externalAuth.http.allowedHeaders[0]: "a b" is not a valid header name'
      - name: any-host
        supportedKinds:
          - group: gateway.networking.k8s.io
            kind: HTTPRoute
          - group: gateway.networking.k8s.io
            kind: GRPCRoute
        attachedRoutes: 1
        conditions:
          - Accepted=True Accepted
          - Conflicted=False NoConflicts
          - "ResolvedRefs=False InvalidListenerFilterRef: filters.requests[0].extensionRef: HTTPFilter infra/missing does not exist"
          - "Programmed=False Invalid: filters.requests[0].extensionRef: HTTPFilter infra/missing does not exist"
    attachedListenerSets: 0
  Gateway infra/good:
    addresses:
      - type: IPAddress
        value: 192.0.2.1
        routability: ""
    conditions:
      - "Accepted=True Accepted: spec.listeners[1]: listener plain takes a.example.com from listener tenants, and serves it without its
        externalAuth (give this listener the guard too, for example with another entry in the filter's spec.targetRefs)"
      - ResolvedRefs=True ResolvedRefs
      - Programmed=True Programmed
      - AddressesAssigned=True AddressesAssigned
    listeners:
      - name: tenants
        supportedKinds:
          - group: gateway.networking.k8s.io
            kind: HTTPRoute
          - group: gateway.networking.k8s.io
            kind: GRPCRoute
        attachedRoutes: 1
        conditions:
          - Accepted=True Accepted
          - Conflicted=False NoConflicts
          - ResolvedRefs=True ResolvedRefs
          - Programmed=True Programmed
      - name: plain
        supportedKinds:
          - group: gateway.networking.k8s.io
            kind: HTTPRoute
          - group: gateway.networking.k8s.io
            kind: GRPCRoute
        attachedRoutes: 1
        conditions:
          - Accepted=True Accepted
          - Conflicted=False NoConflicts
          - ResolvedRefs=True ResolvedRefs
          - Programmed=True Programmed
      - name: secure
        supportedKinds:
          - group: gateway.networking.k8s.io
            kind: HTTPRoute
          - group: gateway.networking.k8s.io
            kind: GRPCRoute
        attachedRoutes: 0
        conditions:
          - Accepted=True Accepted
          - Conflicted=False NoConflicts
          - ResolvedRefs=True ResolvedRefs
          - Programmed=True Programmed
      - name: elsewhere
        supportedKinds:
          - group: gateway.networking.k8s.io
            kind: HTTPRoute
          - group: gateway.networking.k8s.io
            kind: GRPCRoute
        attachedRoutes: 1
        conditions:
          - Accepted=True Accepted
          - Conflicted=False NoConflicts
          - ResolvedRefs=True ResolvedRefs
          - Programmed=True Programmed
    attachedListenerSets: 0
  Gateway infra/sets:
    addresses:
      - type: IPAddress
        value: 192.0.2.1
        routability: ""
    conditions:
      - Accepted=True Accepted
      - ResolvedRefs=True ResolvedRefs
      - Programmed=True Programmed
      - AddressesAssigned=True AddressesAssigned
    listeners:
      - name: none
        supportedKinds:
          - group: gateway.networking.k8s.io
            kind: HTTPRoute
          - group: gateway.networking.k8s.io
            kind: GRPCRoute
        attachedRoutes: 0
        conditions:
          - Accepted=True Accepted
          - Conflicted=False NoConflicts
          - ResolvedRefs=True ResolvedRefs
          - Programmed=True Programmed
    attachedListenerSets: 1
  GatewayClass gatewright:
    conditions:
      - Accepted=True Accepted
      - "SupportedVersion=True SupportedVersion: Gateway API v1.7.1"
  HTTPFilter infra/gold:
    filter: envoy.filters.http.header_mutation
    conditions:
      - Accepted=True Accepted
  HTTPFilter infra/refused:
    filter: envoy.filters.http.header_mutation
    conditions:
      - "Accepted=False Rejected: Envoy rejected the configuration: Envoy does not like it"
  HTTPFilter infra/silver:
    filter: envoy.filters.http.header_mutation
    conditions:
      - Accepted=True Accepted
  HTTPRoute infra/all:
    parents:
      - parentRef:
          name: good
          group: gateway.networking.k8s.io
          kind: Gateway
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - 'Accepted=True Accepted: spec.rules[0]: has a guard at listener tenants of Gateway infra/good, but unauthenticated clients reach
            its backends at listener plain; attach the route only to tenants, with sectionName in spec.parentRefs, or guard both listeners,
            or give the route the label gatewright.dev/public: "true"'
          - ResolvedRefs=True ResolvedRefs
          - "gatewright.dev/HeadersWithheld=True Withheld: spec.rules[0] removes a client's x-user, unless the filter that sets it for that
            backend on another rule has the annotation gatewright.dev/acknowledge: forged-identity"
      - parentRef:
          name: bad
          group: gateway.networking.k8s.io
          kind: Gateway
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - Accepted=True Accepted
          - ResolvedRefs=True ResolvedRefs
      - parentRef:
          name: sets
          group: gateway.networking.k8s.io
          kind: Gateway
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - "Accepted=False NoMatchingListenerHostname: no hostname of the route (a.example.com, b.example.com, missing.io, a.refused.io,
            served.io) matches listener none (none.io)"
          - ResolvedRefs=True ResolvedRefs
  ListenerSet infra/set:
    conditions:
      - "Accepted=True ListenersNotValid: listener forbidden: filters.requests[0].externalAuth.backendRef: no ReferenceGrant in namespace
        auth permits ListenerSets in infra to refer to Service asker"
      - Programmed=True Programmed
    listeners:
      - name: good
        supportedKinds:
          - group: gateway.networking.k8s.io
            kind: HTTPRoute
          - group: gateway.networking.k8s.io
            kind: GRPCRoute
        attachedRoutes: 0
        conditions:
          - Accepted=True Accepted
          - Conflicted=False NoConflicts
          - ResolvedRefs=True ResolvedRefs
          - Programmed=True Programmed
      - name: forbidden
        supportedKinds:
          - group: gateway.networking.k8s.io
            kind: HTTPRoute
          - group: gateway.networking.k8s.io
            kind: GRPCRoute
        attachedRoutes: 0
        conditions:
          - Accepted=True Accepted
          - Conflicted=False NoConflicts
          - "ResolvedRefs=False RefNotPermitted: filters.requests[0].externalAuth.backendRef: no ReferenceGrant in namespace auth permits
            ListenerSets in infra to refer to Service asker"
          - "Programmed=False Invalid: filters.requests[0].externalAuth.backendRef: no ReferenceGrant in namespace auth permits ListenerSets
            in infra to refer to Service asker"
