package io.moldau.chaos.store;

class S3ProxyStoreIT extends S3StoreContract {
    @Override
    S3Server newServer() {
        return S3Servers.s3Proxy("s3proxy-store");
    }
}
