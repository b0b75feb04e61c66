//! Why the HTTP API refuses a request, and why the command line cannot use it.

use super::Row;

pub const ROWS: &[Row] = &[
    // Tokens.
    (
        "token/none",
        "spot.yaml names no API token, so the API is disabled",
        "add one there: `page: { tokens: { phone: { file: phone-token } } }`",
    ),
    (
        "token/missing",
        "this request has no API token",
        "send one of `page.tokens` in spot.yaml as the header `Authorization: Bearer TOKEN`",
    ),
    (
        "token/wrong",
        "this API token is not listed in spot.yaml; nothing was changed",
        "use one of `page.tokens`; neither the page's password nor PVE's token works here",
    ),
    ("token/logged", "{from} gave a wrong API token", ""),
    (
        "token/read_only",
        "the API token {name} may only read; nothing was changed",
        "use another token, or remove `read_only` from this one in spot.yaml",
    ),
    // Requests.
    ("no_route", "the API has no {method} {path}", "/api/v1/openapi.json lists all routes"),
    ("no_command", "there is no command {name}", "use one of: {known}"),
    ("option/unknown", "`{name}` is not an option of this request", "its options are: {known}"),
    ("option/none", "`{name}` is not an option of this request", "it has none; leave it out"),
    ("option/twice", "`{name}` is given twice", "give it once"),
    (
        "option/wrong",
        "`{name}` has an invalid value: {why}",
        "/api/v1/openapi.json describes each option",
    ),
    ("option/flag", "write true or false", ""),
    ("option/number", "write a whole number from 1 to {most}", ""),
    ("option/single", "write a text, a number, true or false", ""),
    ("option/long", "a request waits {most} at most", ""),
    ("body", "the body is not understood: {why}", "send a JSON object, a form, or no body"),
    ("body/large", "the body is larger than {most} KiB", "send only the options of the request"),
    (
        "body/late",
        "the body did not arrive within {seconds} s",
        "send as many bytes as `Content-Length` says",
    ),
    ("path", "the path is not valid UTF-8", "write the name as the policy or PVE has it"),
    (
        "too_many",
        "too many requests are already waiting or streaming",
        "try again in a few seconds",
    ),
    // The command line on another machine.
    (
        "remote/url",
        "SPOT_URL is not a valid address for spot's web UI",
        "write it without a login or a query, such as https://spot.example.org",
    ),
    (
        "remote/no_token",
        "SPOT_URL is set, but SPOT_API_TOKEN is not",
        "set it to one of `page.tokens` in the service's spot.yaml",
    ),
    (
        "remote/odd_token",
        "SPOT_API_TOKEN contains a character that is not allowed in a token",
        "set it to the token alone",
    ),
    (
        "remote/plain",
        "Warning: the API token goes to {url} unencrypted, so others in the network can read it",
        "put a proxy with TLS in front of the page, and use https://",
    ),
    (
        "remote/unreached",
        "spot at {url} cannot be reached: {why}",
        "check SPOT_URL, and that the service runs and has `page:` in its spot.yaml",
    ),
    (
        "remote/certificate",
        "the certificate of {url} is not accepted: {why}",
        "add the CA that signed it to this machine's trusted CAs, or name its file in SSL_CERT_FILE",
    ),
    (
        "remote/moved",
        "{url} redirects to {target}, and the API token is not sent there",
        "if that is spot's page, write its address in SPOT_URL",
    ),
    (
        "remote/foreign",
        "{url} answers with {status}, but the answer does not come from spot's API",
        "check SPOT_URL, a proxy in front of the page, and that the service is not an older version",
    ),
    (
        "remote/local_only",
        "this command needs spot.yaml, and does not work through SPOT_URL",
        "run it on the machine where the service runs",
    ),
];
