FROM golang:1.24 AS build
WORKDIR /src
COPY . .
RUN go build -o /ledger .

FROM scratch
COPY --from=build /ledger /ledger
ENTRYPOINT ["/ledger"]
