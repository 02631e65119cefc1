//! An HTTP filter that greets the caller in a response header, counts the bytes of the body, and refuses the name "nobody".
mod envoy;

use envoy::{Counter, Metrics, Side, Status, Stream, warn};
use std::sync::Arc;

/// All of Envoy's threads share it.
struct Config {
    json: String,
    refusals: Counter,
}

impl Config {
    /// Gets filterConfig as JSON. An error rejects the configuration.
    fn new(json: &str, metrics: Metrics) -> Result<Self, String> {
        let refusals = metrics.counter("refusals");
        Ok(Self {
            json: json.into(),
            refusals,
        })
    }
}

/// The configuration of some routes.
struct Override {
    json: String,
}

impl Override {
    /// Gets the filterConfig of a moduleOverride.
    fn new(json: &str) -> Result<Self, String> {
        Ok(Self { json: json.into() })
    }
}

/// The state of one request.
struct Filter {
    config: Arc<Config>,
    name: String,
    body_bytes: usize,
}

impl Filter {
    fn new(config: Arc<Config>) -> Self {
        let name = "world".into();
        Self {
            config,
            name,
            body_bytes: 0,
        }
    }

    fn on_request_headers(&mut self, stream: Stream) -> Status {
        if let Some(name) = stream.header(Side::Request, "x-name") {
            self.name = name;
        }
        if self.name == "nobody" {
            warn("refused nobody");
            stream.increment(&self.config.refusals);
            return Status::Respond(403, "who are you?\n".into());
        }
        Status::Continue
    }

    /// Runs for each part of the body.
    fn on_request_body(&mut self, stream: Stream) -> Status {
        self.body_bytes += stream.body().len();
        Status::Continue
    }

    /// Also runs for responses that Envoy makes itself, even before the request has reached this filter.
    fn on_response_headers(&mut self, stream: Stream) -> Status {
        let greeting = format!("hello {}", self.name);
        let json = stream
            .route_override()
            .map_or(&self.config.json, |own| &own.json);
        stream.set_header(Side::Response, "x-body-bytes", &self.body_bytes.to_string());
        stream.set_header(Side::Response, "x-greeting", &greeting);
        stream.set_header(Side::Response, "x-greeting-config", json);
        Status::Continue
    }
}
