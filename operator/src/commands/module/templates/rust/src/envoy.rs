//! Connects lib.rs to Envoy. The rest of the ABI is in
//! https://github.com/envoyproxy/envoy/blob/v1.40.2/source/extensions/dynamic_modules/abi/abi.h
use crate::{Config, Filter, Override};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::ptr::{null, null_mut};
use std::sync::Arc;

/// The result of a hook.
pub enum Status {
    Continue,
    /// Answers the request with this status and body in place of the backend.
    Respond(u32, String),
}

#[repr(C)]
pub enum Side {
    Request = 0,
    Response = 2,
}

/// A request with its response. Use it only in the hook that gets it.
#[repr(transparent)]
#[derive(Clone, Copy)]
pub struct Stream(*mut u8);

impl Stream {
    pub fn header(self, side: Side, name: &str) -> Option<String> {
        let mut value = Text(null(), 0);
        unsafe {
            get_header(self, side, lend(name), &mut value, 0, null_mut()).then(|| read(value))
        }
    }

    pub fn set_header(self, side: Side, name: &str, value: &str) {
        unsafe { set_header(self, side, lend(name), lend(value)) };
    }

    /// The part of the request's body that has just arrived.
    pub fn body(self) -> Vec<u8> {
        const RECEIVED: i32 = 0;
        unsafe {
            let mut chunks = vec![Text(null(), 0); get_body_chunks_size(self, RECEIVED)];
            get_body_chunks(self, RECEIVED, chunks.as_mut_ptr());
            chunks
                .into_iter()
                .flat_map(|chunk| bytes(chunk))
                .copied()
                .collect()
        }
    }

    /// The moduleOverride of the request's route.
    pub fn route_override(&self) -> Option<&Override> {
        unsafe { get_route_config(*self).cast::<Override>().as_ref() }
    }

    pub fn increment(self, counter: &Counter) {
        unsafe { increment_counter(self, counter.0, null(), 0, 1) };
    }
}

/// Defines statistics of Envoy. Use it only in `Config::new`.
#[repr(transparent)]
#[derive(Clone, Copy)]
pub struct Metrics(*mut u8);

pub struct Counter(usize);

impl Metrics {
    pub fn counter(self, name: &str) -> Counter {
        let mut id = 0;
        unsafe { define_counter(self, lend(name), null(), 0, &mut id) };
        Counter(id)
    }
}

/// Writes a line to Envoy's log.
pub fn warn(message: &str) {
    const WARNING: i32 = 3;
    unsafe { log(WARNING, lend(&format!("my-module: {message}"))) }
}

#[repr(C)]
#[derive(Clone, Copy)]
struct Text(*const u8, usize);

fn lend(string: &str) -> Text {
    Text(string.as_ptr(), string.len())
}

unsafe fn bytes<'a>(Text(data, length): Text) -> &'a [u8] {
    match length {
        0 => &[],
        _ => unsafe { std::slice::from_raw_parts(data, length) },
    }
}

unsafe fn read(text: Text) -> String {
    unsafe { String::from_utf8_lossy(bytes(text)).into() }
}

#[rustfmt::skip]
unsafe extern "C" {
    #[link_name = "envoy_dynamic_module_callback_http_get_header"]
    fn get_header(stream: Stream, side: Side, name: Text, value: *mut Text, index: usize, count: *mut usize) -> bool;
    #[link_name = "envoy_dynamic_module_callback_http_set_header"]
    fn set_header(stream: Stream, side: Side, name: Text, value: Text) -> bool;
    #[link_name = "envoy_dynamic_module_callback_http_send_response"]
    fn send_response(stream: Stream, status: u32, headers: *const u8, count: usize, body: Text, details: Text);
    #[link_name = "envoy_dynamic_module_callback_http_get_body_chunks_size"]
    fn get_body_chunks_size(stream: Stream, which: i32) -> usize;
    #[link_name = "envoy_dynamic_module_callback_http_get_body_chunks"]
    fn get_body_chunks(stream: Stream, which: i32, chunks: *mut Text) -> bool;
    #[link_name = "envoy_dynamic_module_callback_get_most_specific_route_config"]
    fn get_route_config(stream: Stream) -> *const u8;
    #[link_name = "envoy_dynamic_module_callback_http_filter_config_define_counter"]
    fn define_counter(metrics: Metrics, name: Text, labels: *const Text, count: usize, id: *mut usize) -> i32;
    #[link_name = "envoy_dynamic_module_callback_http_filter_increment_counter"]
    fn increment_counter(stream: Stream, id: usize, labels: *const Text, count: usize, by: u64) -> i32;
    #[link_name = "envoy_dynamic_module_callback_log"]
    fn log(level: i32, message: Text);
}

/// Turns a panic into a 500 response, since it would end Envoy. It responds after the hook, because that calls the filter again.
unsafe fn run(stream: Stream, hook: impl FnOnce() -> Status) -> i32 {
    match catch_unwind(AssertUnwindSafe(hook)).unwrap_or(Status::Respond(500, String::new())) {
        Status::Continue => 0,
        Status::Respond(status, body) => {
            unsafe { send_response(stream, status, null(), 0, lend(&body), lend("my-module")) };
            1
        }
    }
}

#[unsafe(export_name = "envoy_dynamic_module_on_program_init")]
extern "C" fn program_init() -> *const u8 {
    c"v0.2.0".as_ptr().cast()
}

/// Returns null for an error, which makes Envoy reject the configuration.
fn share<T>(config: Result<T, String>) -> *const T {
    match config {
        Ok(config) => Arc::into_raw(Arc::new(config)),
        Err(error) => {
            eprintln!("my-module: {error}");
            null()
        }
    }
}

#[unsafe(export_name = "envoy_dynamic_module_on_http_filter_config_new")]
unsafe extern "C" fn config_new(metrics: Metrics, _filter_name: Text, json: Text) -> *const Config {
    unsafe { share(Config::new(&read(json), metrics)) }
}

#[unsafe(export_name = "envoy_dynamic_module_on_http_filter_per_route_config_new")]
unsafe extern "C" fn override_new(_filter_name: Text, json: Text) -> *const Override {
    unsafe { share(Override::new(&read(json))) }
}

#[unsafe(export_name = "envoy_dynamic_module_on_http_filter_per_route_config_destroy")]
unsafe extern "C" fn override_destroy(config: *const Override) {
    unsafe { Arc::decrement_strong_count(config) };
}

#[unsafe(export_name = "envoy_dynamic_module_on_http_filter_config_destroy")]
unsafe extern "C" fn config_destroy(config: *const Config) {
    unsafe { Arc::decrement_strong_count(config) };
}

#[unsafe(export_name = "envoy_dynamic_module_on_http_filter_new")]
unsafe extern "C" fn filter_new(config: *const Config, _: Stream) -> *mut Filter {
    unsafe {
        Arc::increment_strong_count(config);
        Box::into_raw(Box::new(Filter::new(Arc::from_raw(config))))
    }
}

#[unsafe(export_name = "envoy_dynamic_module_on_http_filter_destroy")]
unsafe extern "C" fn filter_destroy(filter: *mut Filter) {
    unsafe { drop(Box::from_raw(filter)) };
}

#[unsafe(export_name = "envoy_dynamic_module_on_http_filter_request_headers")]
unsafe extern "C" fn request_headers(stream: Stream, filter: *mut Filter, _: bool) -> i32 {
    unsafe { run(stream, || (*filter).on_request_headers(stream)) }
}

#[unsafe(export_name = "envoy_dynamic_module_on_http_filter_request_body")]
unsafe extern "C" fn request_body(stream: Stream, filter: *mut Filter, _: bool) -> i32 {
    unsafe { run(stream, || (*filter).on_request_body(stream)) }
}

#[unsafe(export_name = "envoy_dynamic_module_on_http_filter_response_headers")]
unsafe extern "C" fn response_headers(stream: Stream, filter: *mut Filter, _: bool) -> i32 {
    unsafe { run(stream, || (*filter).on_response_headers(stream)) }
}

// Envoy requires all hooks.
macro_rules! unused {
    ($($event:ident)*) => {$(
        #[unsafe(export_name = concat!("envoy_dynamic_module_on_http_filter_", stringify!($event)))]
        extern "C" fn $event() -> i32 { 0 }
    )*};
}
unused!(request_trailers response_body response_trailers stream_complete scheduled http_callout_done
    http_stream_headers http_stream_data http_stream_trailers http_stream_complete http_stream_reset
    downstream_above_write_buffer_high_watermark downstream_below_write_buffer_low_watermark);
