FROM golang:1.24
COPY watch.conf /
ENTRYPOINT ["reflex", "-c", "/watch.conf"]
