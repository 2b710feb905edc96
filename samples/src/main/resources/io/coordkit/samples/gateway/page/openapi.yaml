openapi: 3.1.0
info:
  title: Order checkout
  version: "1"
  description: |
    The order service and the inventory service as JSON over HTTP.
    64-bit numbers, such as ids and amounts, are strings in answers. Requests may have numbers or strings.
    The header `X-Request-Id` is passed on to the services, and is in every answer.
    A body is exactly one JSON object in UTF-8, without repeated keys. Each path with GET also answers HEAD.
    Requests need no token. The gateway sends its own token to the services.
paths:
  /api/orders:
    post:
      summary: Place an order
      description: A repeated request with the same `orderNo` places nothing, and returns the first outcome.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Order"}
            example: {orderNo: "W-1", customer: "ada", lines: [{sku: "SKU-001", quantity: 2}]}
      responses:
        "200":
          description: The order is confirmed or cancelled. This decision is final.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/PlacedOrder"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/WrongToken"}
        "409": {$ref: "#/components/responses/NumberInUse"}
        "413": {$ref: "#/components/responses/TooLong"}
        "415": {$ref: "#/components/responses/NotJson"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/Unknown"}
        "504": {$ref: "#/components/responses/Unknown"}
        default: {$ref: "#/components/responses/Failure"}
  /api/orders/events:
    get:
      summary: Watch the orders while they are placed
      description: |
        Server-sent events. An event `order` has the present state of one order, as in `OrderEvent`.
        If the order service fails, an event `problem` has an `Error`, and the stream ends. Browsers connect again.
      parameters:
        - name: latest
          in: query
          description: How many earlier orders to send first
          schema: {type: integer, minimum: 0, maximum: 100, default: 20}
      responses:
        "200":
          description: A stream that stays open
          content:
            text/event-stream:
              schema: {$ref: "#/components/schemas/OrderEvent"}
        "400": {$ref: "#/components/responses/Error"}
        "406":
          description: The request does not accept text/event-stream.
          content: &error
            application/json:
              schema: {$ref: "#/components/schemas/Error"}
        "429": {$ref: "#/components/responses/TooMany"}
  /api/products:
    get:
      summary: List the products
      responses:
        "200":
          description: All products with their price and their first stock
          content:
            application/json:
              schema:
                type: object
                properties:
                  products:
                    type: array
                    items:
                      type: object
                      properties:
                        sku: {type: string}
                        priceCents: {type: string}
                        initial: {type: string}
        "401": {$ref: "#/components/responses/WrongToken"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/Error"}
        "504": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Failure"}
  /api/stock:
    get:
      summary: Show the stock of each product
      responses:
        "200":
          description: The available, reserved and sold units
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Stock"}
        "401": {$ref: "#/components/responses/WrongToken"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/Error"}
        "504": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Failure"}
  /api/deliveries:
    post:
      summary: Add a delivery to the stock
      description: A repeated request with the same `deliveryNo` and lines adds nothing, and returns the first reply.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                deliveryNo: {type: string}
                lines: {type: array, items: {$ref: "#/components/schemas/Line"}}
            example: {deliveryNo: "D-1", lines: [{sku: "SKU-001", quantity: 100}]}
      responses:
        "200":
          description: The units are in the stock.
          content:
            application/json:
              schema:
                type: object
                properties:
                  deliveryNo: {type: string}
                  units: {type: string}
                  repeatedDelivery: {type: boolean}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/WrongToken"}
        "409": {$ref: "#/components/responses/NumberInUse"}
        "413": {$ref: "#/components/responses/TooLong"}
        "415": {$ref: "#/components/responses/NotJson"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/Unknown"}
        "504": {$ref: "#/components/responses/Unknown"}
        default: {$ref: "#/components/responses/Failure"}
  /api/locks:
    get:
      summary: List the locks of products
      responses:
        "200":
          description: The locks that are held or waited for, at most 100
          content:
            application/json:
              schema:
                type: object
                properties:
                  locks:
                    type: array
                    items:
                      type: object
                      properties:
                        name: {type: string}
                        token: {type: string, description: The fencing token of the holder}
                        waiters: {type: integer}
        "401": {$ref: "#/components/responses/WrongToken"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/Error"}
        "504": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Failure"}
  /api/backends:
    get:
      summary: Name the protocol, the lock store, the ID generators and the database that the services use
      responses:
        "200":
          description: Names for people to read. If the two services differ, a value lists both.
          content:
            application/json:
              schema:
                type: object
                properties:
                  protocol: {type: string}
                  lockStore: {type: string}
                  idGenerators: {type: string}
                  database: {type: string}
        "401": {$ref: "#/components/responses/WrongToken"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {$ref: "#/components/responses/Error"}
        "504": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Failure"}
  /api/health:
    get:
      summary: Show whether both services answer, and reach their databases and the lock store
      responses:
        "200": &health
          description: The state of each service; 200 if both serve, otherwise 503
          content:
            application/json:
              schema:
                type: object
                properties:
                  healthy: {type: boolean}
                  services:
                    type: array
                    items:
                      type: object
                      properties:
                        name: {type: string}
                        status: {enum: [SERVING, NOT_SERVING, UNREACHABLE]}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": *health
  /api/faults:
    description: Exists only if `samples/checkout --page` has started the services.
    get:
      summary: Show what is broken
      responses:
        "200": &faults
          description: The present faults
          content:
            application/json:
              schema:
                type: object
                properties:
                  inventoryRuns: {type: boolean}
                  pausedLock: {type: string}
                  pausedToken: {type: string}
                  note: {type: string}
        "429": {$ref: "#/components/responses/TooMany"}
    post:
      summary: Break or repair something
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                fault: {enum: [KILL_INVENTORY, START_INVENTORY, PAUSE_LOCK_HOLDER, RESUME_LOCK_HOLDER]}
                sku: {type: string, description: The product to lock for PAUSE_LOCK_HOLDER}
      responses:
        "200": *faults
        "400": {$ref: "#/components/responses/Error"}
        "403": {description: The request comes from a foreign page or another machine., content: *error}
        "413": {$ref: "#/components/responses/TooLong"}
        "415": {$ref: "#/components/responses/NotJson"}
        "429": {$ref: "#/components/responses/TooMany"}
        "503": {description: A process did not start., content: *error}
components:
  responses:
    Error:
      description: Nothing was changed.
      content: *error
    WrongToken:
      description: The service refuses the token of the gateway. Nothing was changed. The caller cannot correct this.
      content: *error
    NumberInUse:
      description: An earlier request with other content has this number. Nothing was changed.
      content: *error
    TooLong: {description: The body is too long., content: *error}
    NotJson: {description: The body is not declared as JSON., content: *error}
    Failure:
      description: The call was cancelled (499), a program has a defect (500), or the service lacks this call (501).
      content: *error
    TooMany:
      description: Too many requests. Nothing was changed.
      headers:
        Retry-After: {description: Seconds to wait, schema: {type: integer}}
      content: *error
    Unknown:
      description: The request may have been carried out. Send it again with the same number to learn its outcome.
      content: *error
  schemas:
    Line:
      type: object
      properties:
        sku: {type: string}
        quantity: {type: integer, minimum: 1}
    Order:
      type: object
      required: [orderNo, customer, lines]
      properties:
        orderNo: {type: string, description: 1 to 50 printable ASCII characters without spaces}
        customer: {type: string}
        lines: {type: array, minItems: 1, items: {$ref: "#/components/schemas/Line"}}
    PlacedOrder:
      type: object
      properties:
        orderNo: {type: string}
        orderId: {type: string}
        state: {enum: [ORDER_CONFIRMED, ORDER_CANCELLED]}
        amountCents: {type: string}
        cancelKind: &kind {enum: [CANCEL_KIND_UNSPECIFIED, OUT_OF_STOCK, BUSY, TIMED_OUT, INTERRUPTED, OTHER]}
        reason: {type: string}
    OrderEvent:
      type: object
      properties:
        orderNo: {type: string}
        state: {enum: [PENDING, PLACING, ORDER_CONFIRMED, ORDER_CANCELLED]}
        gid: {type: string, description: The id of the transaction}
        amountCents: {type: string}
        branches:
          type: array
          items:
            type: object
            properties:
              participant: {type: string}
              state: {enum: [TRYING, TRIED, CONFIRMING, CONFIRMED, CANCELLING, BRANCH_CANCELLED]}
              failedCalls: {type: integer}
        cancelKind: *kind
        reason: {type: string}
        atMillis: {type: string}
        lines:
          type: array
          items: {type: object, properties: {sku: {type: string}, quantity: {type: string}}}
    Stock:
      type: object
      properties:
        products:
          type: array
          items:
            type: object
            properties:
              sku: {type: string}
              priceCents: {type: string}
              initial: {type: string}
              available: {type: string}
              reserved: {type: string}
              sold: {type: string}
              reservedRows: {type: string}
              soldRows: {type: string}
              fenceToken: {type: string, description: The token of the lock of the last order that reserved units}
        inDoubt: {type: integer}
    Error:
      type: object
      properties:
        code: {type: string, description: The name of the gRPC status or of the HTTP status}
        message: {type: string}
        requestId: {type: string}
