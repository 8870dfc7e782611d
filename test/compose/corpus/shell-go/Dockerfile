FROM alpine
COPY bin/ /
CMD ["/shop"]
