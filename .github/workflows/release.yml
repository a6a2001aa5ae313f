# Turns a tag into a draft release with the packages that passed the full tier. See docs/internals/releasing.md.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  version:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Compare the tag with pom.xml
        run: |
          version=$(sed -n 's|^  <version>\(.*\)</version>|\1|p' pom.xml)
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but pom.xml has version $version. Correct one of them."
            exit 1
          fi

  test:
    needs: version
    uses: ./.github/workflows/ci.yml
    with:
      full: true

  reproduce:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    container: debian:12
    steps:
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/set-up
      - uses: actions/download-artifact@v5
        with:
          name: packages
          path: /tmp/tested
      - name: Build again with the same caches, and compare
        run: |
          ./mvnw -B package -Ppackages -DskipTests -Dmoldau.aot.skip -Dmoldau.packages.caches="$(echo /tmp/tested/*.tar.gz)"
          diff /tmp/tested/SHA256SUMS deploy/target/packages/SHA256SUMS

  image:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v5
        with:
          name: packages
          path: deploy/target/packages
      - name: Build and start the image
        run: |
          docker build -f deploy/container/Dockerfile -t moldau .
          docker run --detach --name moldau moldau
          timeout 60 sh -c 'until docker inspect -f "{{.State.Health.Status}}" moldau | grep -qx healthy; do sleep 1; done'
          docker exec moldau kafka-topics.sh --bootstrap-server localhost:9092 --create --topic orders
      - if: failure()
        run: docker logs moldau

  draft:
    needs: [reproduce, image]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: packages
      - env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum --check SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes --title "Moldau ${GITHUB_REF_NAME#v}" SHA256SUMS moldau*
