//! A dynamic module without an SDK. It sets the response header x-greeting.
#[repr(C)]
struct Text(*const u8, usize);

unsafe extern "C" {
    fn envoy_dynamic_module_callback_http_set_header(envoy: usize, place: i32, name: Text, value: Text) -> bool;
}

#[unsafe(no_mangle)]
extern "C" fn envoy_dynamic_module_on_http_filter_response_headers(envoy: usize) -> i32 {
    let text = |string: &str| Text(string.as_ptr(), string.len());
    unsafe { envoy_dynamic_module_callback_http_set_header(envoy, 2, text("x-greeting"), text("rust")) };
    0
}

#[unsafe(no_mangle)]
extern "C" fn envoy_dynamic_module_on_program_init() -> *const u8 {
    c"v0.2.0".as_ptr().cast()
}

macro_rules! returning {
    ($value:literal: $($event:ident)*) => {$(
        #[unsafe(export_name = concat!("envoy_dynamic_module_on_http_filter_", stringify!($event)))]
        extern "C" fn $event() -> usize { $value }
    )*};
}
returning!(1: config_new new);
returning!(0: config_destroy destroy scheduled stream_complete request_headers request_body request_trailers response_body
    response_trailers http_callout_done http_stream_headers http_stream_data http_stream_trailers http_stream_complete
    http_stream_reset downstream_above_write_buffer_high_watermark downstream_below_write_buffer_low_watermark);
