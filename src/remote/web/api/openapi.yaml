# Every HTTP route of spot. `description.rs` adds the version and the schemas of the documents, and
# tests/it/api.rs compares the real answers and the router with it.
openapi: 3.1.0
info:
  title: spot
  description: >-
    All routes are served at the address of the web UI (`page.listen` in spot.yaml). Those under
    /api/v1 need a token from `page.tokens`. The history and the status show the token's name
    as the author of a command.
    Options may be given in the query, as a form or as a JSON object. An unknown option is refused.
    Later versions may add fields to the responses. The changelog lists each one that is renamed or removed.
  license: { name: MIT OR Apache-2.0, identifier: MIT OR Apache-2.0 }
tags:
  - { name: reading, description: These routes return the same JSON that the commands print with `--json`. }
  - { name: commands, description: "These routes act like the commands of the same name, and must pass the same safety check." }
  - { name: monitors, description: For monitors and dashboards. }
  - { name: triggers, description: "These routes need no API token, because each door, webhook and link has a secret of its own." }
  - { name: page, description: For browsers. The HTML may change with every version. }
security: [{ token: [] }]
paths:
  /api/v1/openapi.json:
    get:
      tags: [reading]
      summary: The OpenAPI description of all routes.
      security: []
      responses:
        "200":
          description: The description.
          content: { application/json: { schema: { type: object, required: [openapi, paths] } } }
  /api/v1/status:
    get:
      tags: [reading]
      summary: Hosts, guests and what is in progress, like `spot status`.
      responses:
        "200":
          description: The status after the last poll.
          content: { application/json: { schema: { $ref: "#/components/schemas/Status" } } }
        "400": &malformed { $ref: "#/components/responses/Malformed" }
        "401": &no-token { $ref: "#/components/responses/NoToken" }
  /api/v1/plan:
    get:
      tags: [reading]
      summary: What spot does next and what is blocked, like `spot plan`.
      responses:
        "200":
          description: The plan of the last poll.
          content: { application/json: { schema: { $ref: "#/components/schemas/Plan" } } }
        "400": *malformed
        "401": *no-token
  /api/v1/agenda:
    get:
      tags: [reading]
      summary: The coming windows of every host, like `spot agenda`.
      parameters:
        - name: days
          in: query
          description: The number of days.
          schema: { type: integer, minimum: 1, maximum: 400, default: 7 }
      responses:
        "200":
          description: The agenda of the policy in force.
          content: { application/json: { schema: { $ref: "#/components/schemas/Agenda" } } }
        "400": *malformed
        "401": *no-token
        "503": &unavailable { $ref: "#/components/responses/Unavailable" }
  /api/v1/history:
    get:
      tags: [reading]
      summary: What happened, when and why, like `spot history`.
      parameters:
        - { name: host, in: query, description: Only entries about this host., schema: { type: string } }
        - name: last
          in: query
          description: The number of entries.
          schema: { type: integer, minimum: 1, maximum: 10000, default: 200 }
      responses:
        "200":
          description: The entries, the oldest first.
          content: { application/json: { schema: { $ref: "#/components/schemas/History" } } }
        "400": *malformed
        "401": *no-token
        "503": *unavailable
  /api/v1/week:
    get:
      tags: [reading]
      summary: Why each host was on in the past 7 days, and the plan for the next 7, like `spot history --week`.
      responses:
        "200":
          description: The periods and sums of each host, and the change that would save most.
          content: { application/json: { schema: { $ref: "#/components/schemas/Week" } } }
        "400": *malformed
        "401": *no-token
        "503": *unavailable
  /api/v1/hosts/{host}:
    get:
      tags: [reading]
      summary: Why a host is on or off, like `spot why`.
      parameters: [&host { $ref: "#/components/parameters/host" }]
      responses:
        "200":
          description: The host, and what would change its state.
          content: { application/json: { schema: { $ref: "#/components/schemas/Why" } } }
        "400": *malformed
        "401": *no-token
        "404":
          description: There is no such host.
          content: &error { application/json: { schema: { $ref: "#/components/schemas/Error" } } }
  /api/v1/hosts/{host}/up:
    post:
      tags: [commands]
      summary: Switch a host on and keep it on for a while.
      description: Repeating it renews the lease; it never shortens an earlier one.
      parameters:
        - *host
        - &for { $ref: "#/components/parameters/for" }
        - &until { $ref: "#/components/parameters/until" }
        - &from { $ref: "#/components/parameters/from" }
        - &because { $ref: "#/components/parameters/because" }
        - &alone { $ref: "#/components/parameters/alone" }
        - &confirm { $ref: "#/components/parameters/yes" }
        - &preview { $ref: "#/components/parameters/preview" }
        - &wait { $ref: "#/components/parameters/wait" }
      responses: &outcomes
        "200": { $ref: "#/components/responses/Accepted" }
        "400": *malformed
        "401": *no-token
        "403": &read-only { $ref: "#/components/responses/ReadOnly" }
        "408": &slow { $ref: "#/components/responses/SlowBody" }
        "409": { $ref: "#/components/responses/NotDone" }
        "413": &large { $ref: "#/components/responses/LargeBody" }
        "428": { $ref: "#/components/responses/Unconfirmed" }
        "503": { $ref: "#/components/responses/NotYet" }
  /api/v1/hosts/{host}/down:
    post:
      tags: [commands]
      summary: Switch a host off until its next window, or with `from` book it to be off later.
      description: >-
        Its guests move, hibernate or stop by their rules; `preview` shows how. If others have
        leases, nothing happens without `yes`. A booking needs `for` or `until`, and ends no lease.
      parameters: [*host, *for, *until, *from, *confirm, *preview, *wait]
      responses: *outcomes
  /api/v1/hosts/{host}/undo:
    post:
      tags: [commands]
      summary: Take back the latest command of this token, or with `from` cancel one booking.
      description: >-
        What that command replaced comes back. While a host is still on, anybody can undo its
        `down`, and only then are the leases restored that it ended. Anything else that others
        began or booked needs `yes`.
      parameters: &taking-back [*host, { $ref: "#/components/parameters/booking" }, *confirm, *preview, *wait]
      responses: *outcomes
  /api/v1/hosts/{host}/release:
    post:
      tags: [commands]
      summary: >-
        End this token's drain, or else its `up`, `down` and `test-wake`. Unlike `spot release`,
        it leaves the drain and the `down` of others.
      description: >-
        If there is nothing to end, the answer is 200 all the same. Only with `yes` does it end
        the `up` of others, or cancel requests that begin later.
      parameters: *taking-back
      responses: *outcomes
  /api/v1/hosts/{host}/drain:
    post:
      tags: [commands]
      summary: Move all guests off a host, keep it on and move no guests to it.
      parameters: &plain [*host, *confirm, *preview, *wait]
      responses: *outcomes
  /api/v1/hosts/{host}/undrain:
    post:
      tags: [commands]
      summary: End the drain of a host and any `down` of it, no matter who requested them.
      parameters: *plain
      responses: *outcomes
  /api/v1/hosts/{host}/freeze:
    post:
      tags: [commands]
      summary: Leave a host and its guests exactly as they are.
      parameters: *plain
      responses: *outcomes
  /api/v1/hosts/{host}/unfreeze:
    post:
      tags: [commands]
      summary: End the freeze of a host.
      parameters: *plain
      responses: *outcomes
  /api/v1/hosts/{host}/test-wake:
    post:
      tags: [commands]
      summary: Power a host off and wake it once, to see that it wakes.
      description: Repeating it while the test runs changes nothing; afterwards it tests again.
      parameters: *plain
      responses: *outcomes
  /api/v1/guests/{guest}/up:
    post:
      tags: [commands]
      summary: Run a guest on the first host that its rule prefers, like `spot up --guest`.
      parameters:
        - &guest
          name: guest
          in: path
          required: true
          description: Its number, or its name in PVE.
          schema: { type: string }
        - *for
        - *until
        - *from
        - *because
        - *alone
        - *confirm
        - *preview
        - *wait
      responses: *outcomes
  /api/v1/guests/{guest}/down:
    post:
      tags: [commands]
      summary: Shut down a guest that spot has started on request, like `spot down --guest`.
      description: >-
        If the guest is in use or others have asked for it, nothing happens without `yes`. Any other
        guest, an HA guest and one that is needed are refused even then.
      parameters: [*guest, *confirm, *preview, *wait]
      responses: *outcomes
  /api/v1/guests/{guest}/learn:
    post:
      tags: [commands]
      summary: Take the present load of a guest for its idle load, like `spot learn`.
      description: >-
        The reply names the new thresholds, and says when the guest will be shut down. It is refused
        if the guest has had that load for less than an hour, or if only a rule can help.
      parameters:
        - *guest
        - { name: forget, in: query, schema: { type: boolean }, description: Take an earlier one back. }
        - *confirm
        - *preview
        - *wait
      responses: *outcomes
  /api/v1/control:
    post:
      tags: [commands]
      summary: The route through which the `spot` command controls the service when SPOT_URL is set.
      description: >-
        A token that may only read can use `query` and `follow`. The format may change with every
        version, so scripts should use the other routes.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [v]
              properties:
                v: { type: string, description: The version of spot. Any other than that of the service is refused. }
                command: { type: object, description: "A command, such as {\"want\":\"up\",\"hosts\":[\"host3\"]}." }
                query: { type: object, description: "A document, such as {\"at\":\"status\"}." }
                follow: { const: true }
                confirmed: { type: boolean }
      responses:
        "200":
          description: The answer; for `follow`, a line for every entry and status until it is closed.
          content:
            application/json:
              schema:
                type: object
                required: [v]
                additionalProperties: false
                properties: { v: { type: string }, command_reply: { $ref: "#/components/schemas/Reply" }, query_result: {} }
            application/x-ndjson: {}
        "400": *malformed
        "401": *no-token
        "403": *read-only
        "408": *slow
        "413": *large
        "503": *unavailable
  /ok:
    get:
      tags: [monitors]
      summary: Whether everything is as it should be. A host that is off on purpose is not a problem.
      description: &no-sentence Without a bearer token the body is empty, unless `page.private` is false.
      security: &monitor [{}, { password: [] }, { token: [] }]
      responses:
        "200": { description: Nothing is wrong., content: &text { text/plain: {} } }
        "401": &wrong-bearer { description: The bearer token is wrong., content: *text }
        "421": &foreign { description: "The request names a host that is not in `page.names`.", content: &html { text/html: {} } }
        "429": &locked
          description: This address gave too many wrong passwords. API tokens are never locked out.
          headers: &retry { Retry-After: { description: Seconds until the next try., schema: { type: integer } } }
          content: *text
        "503": { description: One line for each fault., content: *text }
  /ok/{host}:
    get:
      tags: [monitors]
      summary: Whether one host is as it should be. A guest's VMID or name works here too.
      description: *no-sentence
      security: *monitor
      parameters: [*host]
      responses:
        "200": { description: "Its state, and the reason.", content: *text }
        "401": *wrong-bearer
        "404": { description: There is no such host or guest. Some monitors count that as up., content: *text }
        "421": *foreign
        "429": *locked
        "503": { description: What is wrong with it., content: *text }
  /summary:
    get:
      tags: [monitors]
      summary: The state of the cluster as one flat object, for the widgets of dashboards.
      security: *monitor
      responses:
        "200":
          description: The figures, and the state of each host as `host_NAME`.
          content: { application/json: { schema: { $ref: "#/components/schemas/Summary" } } }
        "401": &private { description: "The bearer token is missing or wrong, and `page.private` is not false.", content: *text }
        "421": *foreign
        "429": *locked
  /metrics:
    get:
      tags: [monitors]
      summary: Metrics for Prometheus.
      security: *monitor
      responses:
        "200":
          description: In Prometheus' text format, or as OpenMetrics if `Accept` asks for it.
          content: { text/plain: {}, application/openmetrics-text: {} }
        "401": *private
        "421": *foreign
        "429": *locked
  /door/{name}:
    get: &door
      tags: [triggers]
      summary: Start the guest or host of the door, and keep it on while requests arrive.
      security: [{ door: [] }, { doorQuery: [] }]
      parameters:
        - { name: name, in: path, required: true, description: A key of `doors`., schema: { type: string } }
        - name: wait
          in: query
          description: How long the answer may wait for 200, such as 5m; ten minutes at most.
          schema: { type: string }
        - name: page
          in: query
          description: Always answer 503 with the waiting page, for the error page of a proxy.
          schema: { type: string }
      responses:
        "200": { description: "It is on, and its service answers.", content: &either { text/plain: {}, text/html: {} } }
        "400": { description: "`wait` is not a duration.", content: *text }
        "403": { description: "There is no such door, or the token is wrong.", content: *text }
        "503": { description: "It is starting, or stays off, also because the door ignores this request; the body says which.", headers: *retry, content: *either }
    post: *door
  /hour/{key}:
    parameters:
      - { name: key, in: path, required: true, description: The key in the link of a notification., schema: { type: string } }
    get:
      tags: [triggers]
      summary: The confirmation page for the link in a notification. It changes nothing.
      security: []
      responses:
        "200": { description: The page with its button., content: *html }
        "410": &spent { description: "The link is unknown, used or expired.", content: *html }
        "421": *foreign
    post:
      tags: [triggers]
      summary: Keep the host of a notification on for another hour, or wake it. Each link works once.
      security: []
      responses:
        "200": { description: The host stays on., content: *html }
        "409": { description: "It was refused, and the link stays valid.", content: *html }
        "410": *spent
        "421": *foreign
        "503": { description: The service is busy or stopping., content: *html }
  /hooks/policies:
    post:
      tags: [triggers]
      summary: Fetch the policies from git now. Your git server calls this webhook after a push.
      description: >-
        It must be signed with `policies.hook`, in the way of GitHub, GitLab, Forgejo, Gitea or
        Gogs. The content of the push is ignored.
      security: []
      responses:
        "202": { description: The policies are fetched now., content: *text }
        "403": { description: The signature is wrong., content: *text }
        "404": { description: "spot.yaml has no `policies.hook`.", content: *text }
        "429": { description: More than 30 calls in a minute., content: *text }
  /:
    get:
      tags: [page]
      summary: The overview.
      security: &visitor [{}, { session: [] }]
      responses: &shown
        "200": &page { description: The page., content: *html }
        "401": &login { description: The login form., content: *html }
        "403": &no-password { description: "The web UI is private, and has no password yet.", content: *html }
        "421": *foreign
  /host/{name}:
    get:
      tags: [page]
      summary: Everything about one host, and all its buttons.
      security: *visitor
      parameters: [{ name: name, in: path, required: true, description: A host., schema: { type: string } }]
      responses:
        "200": *page
        "401": *login
        "403": *no-password
        "404": &nothing { description: There is no such host or action., content: *html }
  /week:
    get:
      tags: [page]
      summary: Why each host was on in the past 7 days, and the plan for the next 7.
      security: *visitor
      responses: *shown
  /history:
    get:
      tags: [page]
      summary: The history, with a search.
      security: *visitor
      parameters:
        - { name: words, in: query, description: Words that all entries contain., schema: { type: string } }
        - { name: host, in: query, description: Only entries about this host., schema: { type: string } }
        - &before { name: before, in: query, description: Only entries before this one., schema: { type: integer } }
      responses: *shown
  /action/{id}:
    get:
      tags: [page]
      summary: All history entries of one wake, migration or power-off.
      security: *visitor
      parameters: [{ name: id, in: path, required: true, description: Its number., schema: { type: integer } }, *before]
      responses: *shown
  /events:
    get:
      tags: [page]
      summary: Sends the event `turn` after every poll so that open pages can refresh.
      security: *visitor
      responses:
        "200": { description: An endless stream., content: { text/event-stream: {} } }
        "401": { description: The page is private., content: *text }
        "503": { description: Too many pages are open., content: *text }
  /ask/guest:
    get:
      tags: [page]
      summary: Redirects to the page for starting the guest that was typed into the overview.
      security: *visitor
      parameters: [{ name: name, in: query, description: Its number or name., schema: { type: string } }]
      responses:
        "303": &onward { description: On to the next page. }
  /ask/{want}/{host}:
    parameters:
      - name: want
        in: path
        required: true
        description: The action.
        schema: { enum: [up, down, undo, release, drain, undrain, freeze, unfreeze, test-wake, guest, release-guest, stop-guest, book-on, book-off, cancel] }
      - { name: host, in: path, required: true, description: "A host, or the guest of an action for guests.", schema: { type: string } }
    get:
      tags: [page]
      summary: What an action would do, with the button that confirms it.
      security: &user [{ session: [] }]
      responses:
        "200": *page
        "400": &mistimed { description: "A time is in the past, or an end is not after its beginning.", content: *html }
        "401": *login
        "403": &forbidden { description: "The page has no password, or the form or the password is wrong.", content: *html }
        "404": *nothing
    post:
      tags: [page]
      summary: Carry out the action that the confirmation page showed.
      security: *user
      responses:
        "200": { description: "Its effects have changed, and are shown again.", content: *html }
        "303": *onward
        "400": *mistimed
        "401": *login
        "403": *forbidden
        "404": *nothing
        "409": { description: It was refused., content: *html }
        "503": { description: The service is busy or stopping., content: *html }
  /host/{name}/hour:
    post:
      tags: [page]
      summary: Keep a host on for another hour.
      security: *user
      parameters: [{ name: name, in: path, required: true, description: A host., schema: { type: string } }]
      responses:
        "303": *onward
        "401": *login
        "403": *forbidden
        "404": *nothing
        "409": { description: It was refused., content: *html }
        "503": { description: The service is busy or stopping., content: *html }
  /login:
    get:
      tags: [page]
      summary: The login form.
      security: []
      responses: { "200": *page, "303": *onward, "403": *forbidden }
    post:
      tags: [page]
      summary: Log in with `name` and `password`.
      security: []
      responses:
        "303": *onward
        "403": *forbidden
        "429": { description: Too many wrong passwords., headers: *retry, content: *html }
  /logout:
    post:
      tags: [page]
      summary: End the session.
      security: *user
      responses: { "303": *onward, "403": *forbidden }
  /style.css:
    get:
      tags: [page]
      summary: The style sheet.
      security: []
      responses:
        "200": { description: The file., content: { text/css: {} } }
        "304": &unchanged { description: It has not changed. }
  /live.js:
    get:
      tags: [page]
      summary: The script for live updates.
      security: []
      responses: { "200": { description: The file., content: { text/javascript: {} } }, "304": *unchanged }
  /manifest.json:
    get:
      tags: [page]
      summary: What a phone needs to put the page on its home screen.
      security: []
      responses: { "200": { description: The file., content: { application/manifest+json: {} } }, "304": *unchanged }
  /icon.svg:
    get:
      tags: [page]
      summary: The icon.
      security: []
      responses: { "200": { description: The file., content: { image/svg+xml: {} } }, "304": *unchanged }
  /icon-192.png:
    get: &icon
      tags: [page]
      summary: The icon for home screens.
      security: []
      responses: { "200": { description: The file., content: { image/png: {} } }, "304": *unchanged }
  /icon-512.png:
    get: *icon
components:
  securitySchemes:
    token: { type: http, scheme: bearer, description: A token of `page.tokens`. }
    password: { type: http, scheme: bearer, description: "`page.password`, which monitors may send in place of an API token." }
    door: { type: http, scheme: bearer, description: The `token` of the door. }
    doorQuery: { type: apiKey, in: query, name: token, description: "The same, for clients that send no header." }
    session: { type: apiKey, in: cookie, name: spot_session, description: Set by the login. }
  parameters:
    host: { name: host, in: path, required: true, description: "A host, as its policy names it.", schema: { type: string } }
    for: { name: for, in: query, description: "How long, such as 90m or 4h30m.", schema: { type: string } }
    until:
      name: until
      in: query
      description: "The end: 18:00 or 2026-11-24 07:30 in the zone of the policies, or an RFC 3339 instant."
      schema: { type: string }
    from: { name: from, in: query, description: "Book this for a later time; written like `until`.", schema: { type: string } }
    booking: { name: from, in: query, description: "The beginning of the booking to cancel, or `now` for the one that has begun.", schema: { type: string } }
    because: { name: because, in: query, description: "Why you need the host; the status shows this text.", schema: { type: string, maxLength: 200 } }
    alone: { name: alone, in: query, description: Only switch the host on; do not move the guests that prefer it there., schema: { type: boolean } }
    "yes":
      name: "yes"
      in: query
      description: Confirm it. That is needed to end the leases of others, in a dry run, and on battery.
      schema: { type: boolean }
    preview: { name: preview, in: query, description: Only show what would happen with `yes`., schema: { type: boolean } }
    wait:
      name: wait
      in: query
      description: Answer only when it is done, or after this time, such as 10m; an hour at most.
      schema: { type: string }
  responses:
    Accepted:
      description: The command is in the journal, and with `wait` it is done; or this is its preview.
      content: &reply { application/json: { schema: { $ref: "#/components/schemas/Reply" } } }
    NotDone:
      description: It was refused; or with `wait` it was accepted, and `commands` says what prevents it.
      content: *reply
    Unconfirmed: { description: Nothing was changed; repeat it with `yes`., content: *reply }
    NotYet:
      description: The command outlasted `wait` and is still running; or the service is busy or stopping.
      headers: *retry
      content:
        application/json:
          schema: { oneOf: [{ $ref: "#/components/schemas/Reply" }, { $ref: "#/components/schemas/Error" }] }
    Malformed: { description: An option or the body is wrong. Nothing was changed., content: *error }
    SlowBody: { description: The body did not arrive within 30 seconds. Nothing was changed., content: *error }
    LargeBody: { description: The body is larger than 64 KiB. Nothing was changed., content: *error }
    NoToken: { description: The token is missing or wrong. Nothing was changed., content: *error }
    ReadOnly: { description: The token may only read. Nothing was changed., content: *error }
    Unavailable: { description: The service cannot answer this now., headers: *retry, content: *error }
  schemas:
    Error:
      type: object
      required: [v, error]
      additionalProperties: false
      properties:
        v: { description: The version of spot., type: string }
        error:
          type: object
          required: [sentence, remedy]
          additionalProperties: false
          properties: { sentence: { type: string }, remedy: { type: string } }
    Reply:
      type: object
      required: [said]
      additionalProperties: false
      properties:
        said: { enum: [accepted, preview, refused, confirm] }
        sentences: { description: "`accepted` and `preview`: what is done.", type: array, items: { type: string } }
        follow: { description: The `id` of its commands in the status., type: array, items: { type: string } }
        commands: { $ref: "#/components/schemas/Status/properties/commands" }
        sentence: { description: "`refused` and `confirm`: the cause.", type: string }
        remedy: { description: "`refused`: what helps.", type: string }
        caution: { description: "`preview`: its warnings, separated by semicolons.", type: string }
        others: { description: "`preview`: the sentences about other people's requests.", type: array, items: { type: string } }
        plan: { description: "`preview`: the plan after the command.", $ref: "#/components/schemas/Plan" }
        effects:
          description: "`preview`: what becomes of the guests of each host that is emptied."
          type: array
          items:
            type: object
            required: [host, guests, needed]
            properties:
              host: { type: string }
              reading_card: { description: "For a test wake: the network card or the mounts of other hosts are still being read, so ask again.", type: boolean }
              needed: { description: What keeps the host on for now., type: array, items: { type: string } }
              guests:
                type: array
                items:
                  type: object
                  required: [guest, name, outcome, to]
                  properties:
                    guest: { type: integer }
                    name: { type: [string, "null"] }
                    outcome: { enum: [moves, restarts, hibernates, shuts_down, stays, unknown] }
                    to: { type: [string, "null"] }
    Summary:
      type: object
      required: [version, ok, status, at, hosts]
      additionalProperties: false
      patternProperties: { "^host_": { description: The state of that host as a word., type: string } }
      properties:
        version: { const: 1 }
        ok: { description: Whether /ok answers 200., type: boolean }
        status: { description: "The first fault, or which hosts are on.", type: string }
        cluster: { type: [string, "null"] }
        at: { type: string, format: date-time }
        dry_run: { type: boolean }
        quorate: { type: [boolean, "null"] }
        spare_votes: { type: [integer, "null"] }
        hosts: { type: integer }
        hosts_on: { type: integer }
        hosts_off: { type: integer }
        hosts_lost: { type: integer }
        blocked: { description: The number of blocked actions., type: integer }
        problems: { description: The number of open warnings., type: integer }
        problem: { description: The most severe of them., type: [string, "null"] }
        next: { description: The next change that depends only on the time., type: [string, "null"] }
        next_at: { type: [string, "null"], format: date-time }
        watts: { type: [integer, "null"] }
        saved_kwh_week: { type: [number, "null"] }
        saved_kwh: { type: [number, "null"] }
        saved_money_week: { type: [number, "null"] }
        saved_money: { type: [number, "null"] }
        currency: { type: [string, "null"] }
