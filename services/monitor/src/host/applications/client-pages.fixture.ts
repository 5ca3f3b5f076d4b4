/** Pages as real client libraries have written them, without their buckets. */

/** prometheus_client 0.27 for Python. */
export const pythonPage = `# HELP orders_total Orders
# TYPE orders_total counter
orders_total 3.0
# HELP orders_created Orders
# TYPE orders_created gauge
orders_created 1.7988654816748528e+09
# HELP wait_seconds Wait
# TYPE wait_seconds summary
wait_seconds_count 1.0
wait_seconds_sum 0.25
# HELP wait_seconds_created Wait
# TYPE wait_seconds_created gauge
wait_seconds_created 1.798865481674893e+09
`;

/** prometheus_client 0.27 for Python, in the OpenMetrics format. */
export const openMetricsPage = `# HELP orders Orders
# TYPE orders counter
orders_total 3.0
orders_created 1.7988654816748528e+09
# HELP wait_seconds Wait
# TYPE wait_seconds summary
wait_seconds_count 1.0
wait_seconds_sum 0.25
wait_seconds_created 1.798865481674893e+09
# EOF
`;

/** OpenTelemetry's SDK 2.12 for Node.js. A failed request has one label more than a good request. */
export const openTelemetryPage = `# HELP http_server_request_duration description missing
# UNIT http_server_request_duration s
# TYPE http_server_request_duration histogram
http_server_request_duration_count{http_request_method="GET",url_scheme="http",network_protocol_version="1.1",http_route="/orders/:id",server_address="shop",server_port="80",http_response_status_code="200",otel_scope_name="@opentelemetry/instrumentation-http",otel_scope_version="0.200.0"} 1
http_server_request_duration_sum{http_request_method="GET",url_scheme="http",network_protocol_version="1.1",http_route="/orders/:id",server_address="shop",server_port="80",http_response_status_code="200",otel_scope_name="@opentelemetry/instrumentation-http",otel_scope_version="0.200.0"} 0.2
http_server_request_duration_count{http_request_method="GET",url_scheme="http",network_protocol_version="1.1",http_route="/orders/:id",server_address="shop",server_port="80",http_response_status_code="500",error_type="500",otel_scope_name="@opentelemetry/instrumentation-http",otel_scope_version="0.200.0"} 1
http_server_request_duration_sum{http_request_method="GET",url_scheme="http",network_protocol_version="1.1",http_route="/orders/:id",server_address="shop",server_port="80",http_response_status_code="500",error_type="500",otel_scope_name="@opentelemetry/instrumentation-http",otel_scope_version="0.200.0"} 0.4
`;
